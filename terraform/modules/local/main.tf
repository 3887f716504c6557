# A cluster of real processes on this machine, with emulated round trips between its regions.

locals {
  directory = abspath(var.directory)
  script    = "${path.module}/servers.sh"
  password  = coalesce(var.admin_password, random_password.admin.result)
  secret    = coalesce(var.cluster_secret, random_password.cluster.result)
  servers   = { for name, s in module.config.servers : name => s if !contains(var.removed_servers, name) }
  primaries = [for name, s in local.servers : name if s.kind == "primary"]

  # Ports follow from a region's name, not from its position, so that a new region moves no other.
  regions = {
    for name, r in var.regions : name => merge(r, { port = coalesce(r.port, 10000 + parseint(substr(md5(name), 0, 6), 16) % 200 * 100) })
  }
  port_conflicts = distinct(flatten([
    for a, x in local.regions : [for b, y in local.regions : a if a != b && abs(x.port - y.port) < 90]
  ]))

  round_trips = {
    for region in keys(var.regions) : region => join(",", [
      for s in local.servers : format("%s=%vms", s.cluster, try(
        var.round_trips_ms["${region}/${s.region}"], var.round_trips_ms["${s.region}/${region}"], var.round_trip_ms,
      )) if s.region != region
    ])
  }
}

module "config" {
  source = "../config"

  regions          = local.regions
  survive          = var.survive
  settings         = var.settings
  region_settings  = { for region, list in local.round_trips : region => { "server.cluster.emulated_round_trips" = list } }
  otlp_endpoint    = var.otlp_endpoint
  removed_servers  = var.removed_servers
  existing_servers = local.existing
}

resource "random_password" "admin" {
  length  = 24
  special = false

  lifecycle {
    precondition {
      condition     = length(local.port_conflicts) == 0
      error_message = "The ports of ${join(" and ", local.port_conflicts)} overlap: set `port` at least 90 apart."
    }
  }
}

resource "random_password" "cluster" {
  length  = 48
  special = false
}

# A server's folder. No change of configuration replaces it.
resource "terraform_data" "server" {
  for_each = local.servers

  triggers_replace = "${local.directory}/${each.key}"

  provisioner "local-exec" {
    interpreter = ["bash", local.script]
    command     = "create"
    environment = { SERVER = self.triggers_replace }
  }

  provisioner "local-exec" {
    when        = destroy
    interpreter = ["bash", "${path.module}/servers.sh"]
    command     = "release"
    environment = { SERVER = self.triggers_replace }
  }

  lifecycle {
    precondition {
      condition     = !anytrue([for name in setintersection(local.leaving, local.unowned) : strcontains(name, "-primary-")])
      error_message = "After an upgrade of this module, apply once before you remove a primary."
    }
  }

  depends_on = [terraform_data.cluster, terraform_data.pinned]
}

resource "terraform_data" "configuration" {
  for_each = local.servers

  triggers_replace = {
    SERVER      = terraform_data.server[each.key].triggers_replace
    SERVER_ID   = terraform_data.server[each.key].id
    BINARY_HASH = filesha256(var.binary)
    HTTP        = each.value.http
    CONFIG      = module.config.files[each.key]
    ENVIRONMENT = join("\n", [for k, v in merge(module.config.environment[each.key], var.environment) : "export ${k}='${v}'"])

    OWNER           = terraform_data.cluster.id
    AUTH            = "neo4j/${local.password}"
    SECRET          = local.secret
    ACCEPTED_SECRET = var.accepted_secret == null ? "" : var.accepted_secret
    LDAP_PASSWORD   = var.ldap_password == null ? "" : var.ldap_password
    PROVIDER_CA     = var.provider_ca == null ? "" : var.provider_ca
    BACKUP_IDENTITY = var.backup_identity == null ? "" : var.backup_identity
  }

  provisioner "local-exec" {
    interpreter = ["bash", local.script]
    command     = "configure"
    environment = self.triggers_replace
  }
}

# The server in the global URI. It must not move to a new region, whose servers do not run yet at plan time. When it is
# removed, another that runs takes over, and `converge` marks its folder.
locals {
  running_primaries = [for name in local.primaries : name if contains(local.existing, name)]
  entry_name = concat(
    [for name in local.running_primaries : name if fileexists("${local.directory}/${name}/entry")],
    [for name in local.running_primaries : name if name == terraform_data.entry.output],
    local.running_primaries, local.primaries,
  )[0]
}

resource "terraform_data" "entry" {
  input = local.primaries[0]

  lifecycle {
    ignore_changes = [input]
  }
}

# One resource for all processes, because Terraform would restart the instances of a for_each in parallel.
resource "terraform_data" "processes" {
  triggers_replace = values(terraform_data.configuration)[*].id

  provisioner "local-exec" {
    interpreter = ["bash", local.script]
    command     = "converge"
    environment = {
      DIRECTORY = local.directory
      BINARY    = abspath(var.binary)
      NAMES     = join(" ", keys(local.servers))
      PRIMARIES = join(" ", local.primaries)
      DATABASE  = lookup(var.settings, "initial.dbms.default_database", "neo4j")
      ENTRY     = local.entry_name

      LEAVING         = join(" ", local.leaving)
      MAX_PRIMARIES   = module.config.topology.primaries
      MAX_SECONDARIES = module.config.topology.secondaries
    }
  }
}
