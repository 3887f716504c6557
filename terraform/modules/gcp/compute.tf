locals {
  arm           = module.machines.package.architecture == "arm64"
  family        = local.arm ? "t2a-standard" : "n2-highmem"
  machine_types = { small = "${local.family}-2", medium = "${local.family}-8", large = "${local.family}-32" }
  sizes = {
    for name, s in local.servers :
    name => coalesce(s.kind == "analytics" ? var.regions[s.region].analytics_size : null, var.regions[s.region].size)
  }
}

# The address and the data outlive the instance, so a replaced instance comes back as the same server.
resource "google_compute_address" "server" {
  for_each = local.servers

  project      = var.project
  region       = each.value.region
  name         = "${var.name}-${each.key}"
  address_type = "INTERNAL"
  subnetwork   = local.subnetworks[each.value.region]
}

resource "google_compute_disk" "data" {
  for_each = local.servers

  project = var.project
  zone    = each.value.zone
  name    = "${var.name}-${each.key}-data"
  type    = var.regions[each.value.region].disk_type
  size    = var.regions[each.value.region].disk_gb

  create_snapshot_before_destroy = !var.force_destroy

  # Without a key of yours, Google encrypts the disk with its own.
  dynamic "disk_encryption_key" {
    for_each = var.regions[each.value.region].kms_key[*]
    content {
      kms_key_self_link = disk_encryption_key.value
    }
  }

  lifecycle {
    ignore_changes = [type, disk_encryption_key] # a change would replace the disk with an empty one
  }
}

resource "google_compute_instance" "server" {
  for_each = local.servers

  project      = var.project
  zone         = each.value.zone
  name         = "${var.name}-${each.key}"
  machine_type = lookup(local.machine_types, local.sizes[each.key], local.sizes[each.key])
  metadata     = { startup-script = module.machines.boot_scripts[each.key], enable-oslogin = "TRUE" }

  boot_disk {
    initialize_params {
      image = coalesce(var.regions[each.value.region].image, "debian-cloud/debian-12${local.arm ? "-arm64" : ""}")
      size  = 20
    }
  }

  attached_disk {
    source      = google_compute_disk.data[each.key].id
    device_name = "data"
  }

  network_interface {
    subnetwork = local.subnetworks[each.value.region]
    network_ip = google_compute_address.server[each.key].address
  }

  service_account {
    email  = google_service_account.server.email
    scopes = ["cloud-platform"]
  }

  shielded_instance_config {
    enable_secure_boot = true
  }

  # Terraform would stop all instances at once for these. They take effect with -replace, one server at a time.
  lifecycle {
    ignore_changes = [boot_disk, machine_type]
  }

  # Resolvers cache a missing name, so the records come first.
  depends_on = [google_dns_record_set.server]
}
