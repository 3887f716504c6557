# The part of the cloud modules that renders the scripts, with Google's functions. test_operations.py is the cloud.

variable "cluster" {
  type = any
}

variable "objects" {
  type = list(string)
}

module "machines" {
  source = "../../modules/machines"

  domain             = "graph.test"
  admin_password     = "password123"
  objects            = var.objects
  package            = var.cluster.package
  package_sha256     = try(var.cluster.package_sha256, null)
  regions            = var.cluster.regions
  tls                = var.cluster.tls
  settings           = merge({ "server.shutdown.drain_time" = "1s" }, try(var.cluster.settings, {}))
  secret_environment = try(var.cluster.environment, {})
  cluster_secret     = try(var.cluster.cluster_secret, null)
  accepted_secret    = try(var.cluster.accepted_secret, null)
  removed_servers    = try(var.cluster.removed_servers, [])
  backup             = { uri = "/var/backups/graticule", schedule = "daily", keep = 1, recipients = try(var.cluster.recipients, []) }
  backup_identity    = try(var.cluster.backup_identity, null)
  ldap_password      = try(var.cluster.ldap_password, null)
  provider_ca        = try(var.cluster.provider_ca, null)

  cloud_functions = {
    for name in keys(module.machines.servers) :
    name => templatefile("../../modules/gcp/cloud.sh.tftpl", { project = "test", name = "test", bucket = "test" })
  }
}

output "machines" {
  value     = module.machines
  sensitive = true
}
