# A cluster on Compute Engine in any number of regions.

locals {
  servers    = module.machines.servers
  backup_uri = "gs://${google_storage_bucket.cluster.name}/backups"

  # Zones are not looked up: a new one would move servers. Two regions have no zone a.
  zones = {
    for name, r in var.regions :
    name => r.zones != null ? r.zones : contains(["europe-west1", "us-east1"], name) ? ["b", "c", "d"] : ["a", "b", "c"]
  }
}

module "machines" {
  source = "../machines"

  regions        = { for name, r in var.regions : name => merge(r, { zones = [for z in local.zones[name] : "${name}-${z}"] }) }
  survive        = var.survive
  domain         = var.domain
  package        = var.package
  admin_password = var.admin_password
  tls            = var.tls
  settings       = var.settings
  otlp_endpoint  = var.otlp_endpoint
  metrics        = length(var.metrics_cidrs) > 0
  backup         = merge(var.backup, { uri = local.backup_uri, region = lower(google_storage_bucket.cluster.location) })

  package_sha256     = var.package_sha256
  cluster_secret     = var.cluster_secret
  accepted_secret    = var.accepted_secret
  secret_environment = var.environment
  ldap_password      = var.ldap_password
  provider_ca        = var.provider_ca
  backup_identity    = var.backup_identity
  removed_servers    = var.removed_servers
  objects            = flatten([for listing in data.google_storage_bucket_objects.existing : listing.bucket_objects[*].name])

  cloud_functions = {
    for name in keys(local.servers) : name => templatefile("${path.module}/cloud.sh.tftpl", {
      project = var.project
      name    = var.name
      bucket  = google_storage_bucket.cluster.name
    })
  }
}
