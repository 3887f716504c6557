output "servers" {
  description = "Region, zone, kind and addresses of each server, by name."
  value       = local.servers

  precondition {
    condition = length(local.fatal_failures) == 0
    error_message = format(
      "This layout cannot survive the loss of a %s: %s, and a quorum is %d. Spread the primaries or lower `survive`.",
      var.survive, join("; ", local.fatal_failures), local.quorum,
    )
  }
  precondition {
    condition = length(local.unnamed_primaries) == 0
    error_message = format(
      "This plan would delete primaries with their data. If they should go, name them, and they are deallocated and dropped first: removed_servers = %s",
      jsonencode(sort(setunion(var.removed_servers, local.unnamed_primaries))),
    )
  }
  precondition {
    condition     = local.keeps_a_primary && local.topology.primaries > 0
    error_message = "This plan keeps none of the primaries. Add the new ones in one apply, and remove the old ones in the next."
  }
}

output "staying" {
  description = "The servers that are not in removed_servers."
  value       = local.staying
}

output "files" {
  description = "Content of each server's configuration file."
  value       = { for name, settings in local.settings : name => join("", [for k, v in settings : "${k}=${v}\n"]) }
}

output "environment" {
  description = "Environment variables of each server."
  value = {
    for name, s in local.servers : name => var.otlp_endpoint == null ? {} : {
      OTEL_EXPORTER_OTLP_ENDPOINT = var.otlp_endpoint
      OTEL_EXPORTER_OTLP_PROTOCOL = "http/protobuf"
      OTEL_SERVICE_NAME           = "graticule-${s.region}"

      OTEL_SEMCONV_STABILITY_OPT_IN = "database" # root spans are named after their statement
    }
  }
}

output "topology" {
  description = "The topology that puts a replica of a database on every server."
  value       = local.topology
}

output "analytics_region" {
  description = "The first region with analytics servers, else the first with secondaries, else null."
  value = try(flatten([
    for kind in ["analytics", "secondary"] : [for s in local.staying : s.region if s.kind == kind]
  ])[0], null)
}
