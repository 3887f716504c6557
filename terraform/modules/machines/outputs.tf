output "servers" {
  description = "Region, zone, kind and addresses of each server, by name."
  value       = local.servers

  precondition {
    condition     = length(local.overlaps) == 0
    error_message = "Regions cannot be connected because their CIDRs overlap: ${join("; ", local.overlaps)}."
  }
  precondition {
    condition = length(local.undropped_primaries) == 0
    error_message = format(
      "The cluster has not dropped %s yet. Apply removed_servers with them still in `regions`, wait for `graticule rollout`, then take them out.",
      join(", ", local.undropped_primaries),
    )
  }
}

output "boot_scripts" {
  description = "User data of each server. It holds no secret and no configuration."
  value = {
    for name, functions in var.cloud_functions : name => join("\n", [
      "#!/bin/bash", "NAME='${name}'", "CLOUD_FUNCTIONS='${base64encode(functions)}'", file("${path.module}/scripts/boot.sh"),
    ])
  }
}

output "update_scripts" {
  description = "Content of the object servers/NAME.sh for each server."
  value = {
    for name, variables in local.update_variables : name => join("\n", concat(
      [for k, v in variables : "${k}='${replace(v, "'", "'\\''")}'"], [file("${path.module}/scripts/update.sh")],
    ))
  }
}

output "package" {
  description = "Object key and processor architecture of the package, and whether it must be uploaded."
  value       = { key = local.package_key, upload = !local.package_url, architecture = regex("(amd64|arm64)\\.tar\\.gz$", var.package)[0] }
}

output "secret_names" {
  description = "Keys of `secrets`."
  value       = toset(concat(["auth", "cluster-secret", "accepted-secret", "tls-key", "environment"], local.optional_secrets))
}

output "secrets" {
  description = "What the cloud's secret store must hold."
  value       = local.secrets
  sensitive   = true
}

output "admin_password" {
  description = "Initial password of the user neo4j."
  value       = local.password
  sensitive   = true
}

output "cluster" {
  description = "What clients need to know."
  value = {
    uri            = "neo4j+s://${var.domain}:7687"
    regional_uris  = { for region in keys(var.regions) : region => "neo4j+s://${region}.${var.domain}:7687?region=${region}" }
    analytics_uri  = try("neo4j+s://${module.config.analytics_region}.${var.domain}:7687?policy=analytics", null)
    console_url    = "https://${var.domain}:7473"
    ca_certificate = local.ca
    topology       = module.config.topology
  }
}

output "prometheus_targets" {
  description = "The metrics ports, in the format of Prometheus's file_sd_configs."
  value       = [for name, s in local.staying : { targets = ["${s.host}:2004"], labels = { instance = name } } if var.metrics]
}
