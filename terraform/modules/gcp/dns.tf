resource "google_dns_managed_zone" "cluster" {
  project    = var.project
  name       = var.name
  dns_name   = "${var.domain}."
  visibility = "private"

  private_visibility_config {
    dynamic "networks" {
      for_each = concat([local.network], var.client_networks)
      content {
        network_url = networks.value
      }
    }
  }
}

resource "google_dns_record_set" "server" {
  for_each = local.servers

  project      = var.project
  managed_zone = google_dns_managed_zone.cluster.name
  name         = "${each.value.host}."
  type         = "A"
  ttl          = 60
  rrdatas      = [google_compute_address.server[each.key].address]
}

resource "google_dns_record_set" "region" {
  for_each = var.regions

  project      = var.project
  managed_zone = google_dns_managed_zone.cluster.name
  name         = "${each.key}.${var.domain}."
  type         = "A"
  ttl          = 60
  rrdatas      = [google_compute_forwarding_rule.region[each.key].ip_address]
}

# Cloud DNS has no latency policy. Its geolocation policy answers with the nearest healthy region.
resource "google_dns_record_set" "global" {
  project      = var.project
  managed_zone = google_dns_managed_zone.cluster.name
  name         = "${var.domain}."
  type         = "A"
  ttl          = 30

  routing_policy {
    dynamic "geo" {
      for_each = google_compute_forwarding_rule.region
      content {
        location = geo.key

        health_checked_targets {
          internal_load_balancers {
            load_balancer_type = "regionalL4ilb"
            project            = var.project
            region             = geo.key
            network_url        = local.network
            ip_address         = geo.value.ip_address
            ip_protocol        = "tcp"
            port               = local.client_ports.bolt
          }
        }
      }
    }
  }
}
