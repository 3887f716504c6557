locals {
  endpoint_servers = { for name, s in local.servers : name => s if s.endpoint }
  # Empty zones keep their group: Terraform would delete it while the backend service still uses it.
  zone_regions = merge([for region, zones in local.zones : { for z in distinct(zones) : "${region}-${z}" => region }]...)
}

resource "google_compute_instance_group" "zone" {
  for_each = local.zone_regions

  project = var.project
  zone    = each.key
  name    = var.name
  network = local.network

  lifecycle {
    ignore_changes = [instances]
  }
}

resource "google_compute_instance_group_membership" "server" {
  for_each = local.endpoint_servers

  project        = var.project
  zone           = each.value.zone
  instance_group = google_compute_instance_group.zone[each.value.zone].name
  instance       = google_compute_instance.server[each.key].self_link

  # A replaced instance has the same link but has left the group.
  lifecycle {
    replace_triggered_by = [google_compute_instance.server[each.key].instance_id]
  }
}

# When all of a region's servers fail it, the global record skips the region and the balancer uses them all.
resource "google_compute_health_check" "ready" {
  project = var.project
  name    = var.name

  https_health_check {
    port         = local.client_ports.https
    request_path = "/ready?quorum=true"
  }
}

resource "google_compute_region_backend_service" "region" {
  for_each = var.regions

  project               = var.project
  region                = each.key
  name                  = var.name
  load_balancing_scheme = "INTERNAL"
  protocol              = "TCP"
  health_checks         = [google_compute_health_check.ready.id]
  session_affinity      = "CLIENT_IP" # an open HTTP transaction lives on one server

  dynamic "backend" {
    for_each = [for zone, region in local.zone_regions : zone if region == each.key]
    content {
      group          = google_compute_instance_group.zone[backend.value].self_link
      balancing_mode = "CONNECTION"
    }
  }

  depends_on = [google_compute_instance_group_membership.server]
}

resource "google_compute_forwarding_rule" "region" {
  for_each = var.regions

  project               = var.project
  region                = each.key
  name                  = var.name
  load_balancing_scheme = "INTERNAL"
  backend_service       = google_compute_region_backend_service.region[each.key].id
  ip_protocol           = "TCP"
  ports                 = values(local.client_ports)
  network               = local.network
  subnetwork            = local.subnetworks[each.key]
  allow_global_access   = true
}
