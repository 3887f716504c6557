output "uri" {
  description = "URI for drivers anywhere; DNS picks the nearest healthy region."
  value       = module.machines.cluster.uri
}

output "regional_uris" {
  description = "URI for the drivers of each region."
  value       = module.machines.cluster.regional_uris
}

output "analytics_uri" {
  description = "URI whose reads stay off the primaries; null if there are only primaries."
  value       = module.machines.cluster.analytics_uri
}

output "console_url" {
  description = "Address of the web console."
  value       = module.machines.cluster.console_url
}

output "ca_certificate" {
  description = "PEM authority that clients must trust."
  value       = module.machines.cluster.ca_certificate
}

output "topology" {
  description = "The topology that puts a replica of a database on every server."
  value       = module.machines.cluster.topology
}

output "admin_password" {
  description = "Initial password of the user neo4j."
  value       = module.machines.admin_password
  sensitive   = true
}

output "backup_uri" {
  description = "Where the scheduled backups are."
  value       = local.backup_uri
}

output "servers" {
  description = "Region, zone, kind, addresses and instance of each server, by name."
  value       = { for name, s in local.servers : name => merge(s, { instance_id = aws_instance.server[name].id }) }
}

output "networks" {
  description = "VPC, private subnets and route tables of each region."
  value       = local.networks
}

output "zone_id" {
  description = "The private hosted zone."
  value       = aws_route53_zone.cluster.zone_id
}

output "cluster_secret" {
  description = "The cluster secret. To rotate it, pass this value as accepted_secret."
  value       = module.machines.secrets["cluster-secret"]
  sensitive   = true
}

output "bucket_uri" {
  description = "The argument of `graticule rollout`."
  value       = trimsuffix(local.backup_uri, "/backups")
}

output "role" {
  description = "Name and ARN of the servers' IAM role, for further policies."
  value       = { name = aws_iam_role.server.name, arn = aws_iam_role.server.arn }
}

output "archive_uri" {
  description = "A place for archives in the cluster's bucket. Give each database a folder of its own below it."
  value       = "${trimsuffix(local.backup_uri, "/backups")}/archives"
  depends_on  = [aws_iam_role_policy.server]
}

output "prometheus_targets" {
  description = "The metrics ports, in the format of Prometheus's file_sd_configs. Empty without metrics_cidrs."
  value       = module.machines.prometheus_targets
}
