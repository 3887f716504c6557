locals {
  entry     = local.servers[local.entry_name]
  endpoints = { for s in local.servers : s.region => s.bolt... if s.endpoint }
}

output "uri" {
  description = "URI for drivers anywhere."
  value       = "neo4j://${local.entry.bolt}"
  depends_on  = [terraform_data.processes]
}

output "regional_uris" {
  description = "URI for the drivers of each region."
  value       = { for region, addresses in local.endpoints : region => "neo4j://${addresses[0]}?region=${region}" }
  depends_on  = [terraform_data.processes]
}

output "analytics_uri" {
  description = "URI whose reads stay off the primaries; null if there are only primaries."
  value       = try("neo4j://${local.endpoints[module.config.analytics_region][0]}?policy=analytics", null)
  depends_on  = [terraform_data.processes]
}

output "console_url" {
  description = "Address of the web console."
  value       = "http://${local.entry.http}"
}

output "admin_password" {
  description = "Initial password of the user neo4j."
  value       = local.password
  sensitive   = true
}

output "topology" {
  description = "The topology that puts a replica of a database on every server."
  value       = module.config.topology
  depends_on  = [terraform_data.processes]
}

output "servers" {
  description = "Region, zone, kind and addresses of each server, by name."
  value       = local.servers
}

output "cluster_secret" {
  description = "The cluster secret. To rotate it, pass this value as accepted_secret."
  value       = local.secret
  sensitive   = true
}
