output "endpoints" {
  description = "Where drivers and browsers connect."
  value = {
    global    = module.cluster.uri
    regional  = module.cluster.regional_uris
    analytics = module.cluster.analytics_uri
    console   = module.cluster.console_url
  }
}

output "admin_password" {
  description = "Password of the user neo4j."
  value       = module.cluster.admin_password
  sensitive   = true
}

output "ca_certificate" {
  description = "The authority that clients must trust."
  value       = module.cluster.ca_certificate
}

output "bucket_uri" {
  description = "The argument of `graticule rollout`."
  value       = module.cluster.bucket_uri
}

output "archive_uri" {
  description = "Where databases can be archived, each in a folder of its own."
  value       = module.cluster.archive_uri
}
