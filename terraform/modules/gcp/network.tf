# A VPC network spans all regions, so nothing needs peering.

locals {
  network         = var.network != null ? var.network.id : google_compute_network.cluster[0].id
  new_subnetworks = { for name, r in var.regions : name => r if r.subnetwork == null }
  subnetworks = {
    for name, r in var.regions : name => r.subnetwork != null ? r.subnetwork.id : google_compute_subnetwork.region[name].id
  }
  client_ports = { bolt = "7687", https = "7473" }
}

resource "google_compute_network" "cluster" {
  count = var.network == null ? 1 : 0

  project                 = var.project
  name                    = var.name
  auto_create_subnetworks = false
}

resource "google_compute_subnetwork" "region" {
  for_each = local.new_subnetworks

  project                  = var.project
  region                   = each.key
  name                     = var.name
  network                  = local.network
  ip_cidr_range            = each.value.cidr
  private_ip_google_access = true
}

# Outbound access of a new network, for system updates and the trace collector.
resource "google_compute_router" "egress" {
  for_each = toset(var.network == null ? keys(var.regions) : [])

  project = var.project
  region  = each.key
  name    = var.name
  network = local.network
}

resource "google_compute_router_nat" "egress" {
  for_each = google_compute_router.egress

  project                            = var.project
  region                             = each.key
  name                               = var.name
  router                             = each.value.name
  nat_ip_allocate_option             = "AUTO_ONLY"
  source_subnetwork_ip_ranges_to_nat = "ALL_SUBNETWORKS_ALL_IP_RANGES"
}

resource "google_compute_firewall" "cluster" {
  project                 = var.project
  name                    = "${var.name}-cluster"
  network                 = local.network
  source_service_accounts = [google_service_account.server.email]
  target_service_accounts = [google_service_account.server.email]

  allow {
    protocol = "udp"
    ports    = ["6000"]
  }
}

resource "google_compute_firewall" "tcp" {
  for_each = { for name, rule in {
    metrics = { ports = ["2004"], from = var.metrics_cidrs }
    clients = { ports = values(local.client_ports), from = concat([for r in var.regions : r.cidr], var.client_cidrs) }
    # Google's health checkers, and SSH through Identity-Aware Proxy.
    health = { ports = [local.client_ports.https], from = ["35.191.0.0/16", "130.211.0.0/22"] }
    iap    = { ports = ["22"], from = ["35.235.240.0/20"] }
  } : name => rule if name != "metrics" || length(var.metrics_cidrs) > 0 } # a rule without sources admits everybody

  project                 = var.project
  name                    = "${var.name}-${each.key}"
  network                 = local.network
  source_ranges           = each.value.from
  target_service_accounts = [google_service_account.server.email]

  allow {
    protocol = "tcp"
    ports    = each.value.ports
  }
}
