# A cluster on EC2 in any number of regions. The bucket and the primary copy of each secret are in the provider's region.

data "aws_region" "home" {}

data "aws_partition" "current" {}

locals {
  servers    = module.machines.servers
  backup_uri = "s3://${aws_s3_bucket.cluster.bucket}/backups"
}

module "machines" {
  source = "../machines"

  regions        = { for name, r in var.regions : name => merge(r, { zones = [for z in r.zones : "${name}${z}"] }) }
  survive        = var.survive
  domain         = var.domain
  package        = var.package
  admin_password = var.admin_password
  tls            = var.tls
  settings       = var.settings
  otlp_endpoint  = var.otlp_endpoint
  metrics        = length(var.metrics_cidrs) > 0
  backup         = merge(var.backup, { uri = local.backup_uri, region = data.aws_region.home.region })
  environment    = { AWS_REGION = data.aws_region.home.region }

  package_sha256     = var.package_sha256
  cluster_secret     = var.cluster_secret
  accepted_secret    = var.accepted_secret
  secret_environment = var.environment
  ldap_password      = var.ldap_password
  provider_ca        = var.provider_ca
  backup_identity    = var.backup_identity
  removed_servers    = var.removed_servers
  objects            = flatten(values(data.aws_s3_objects.existing)[*].keys)

  cloud_functions = {
    for name, s in local.servers : name => templatefile("${path.module}/cloud.sh.tftpl", {
      region        = s.region
      bucket        = aws_s3_bucket.cluster.bucket
      bucket_region = data.aws_region.home.region
      volume        = replace(aws_ebs_volume.data[name].id, "-", "")
    })
  }
}
