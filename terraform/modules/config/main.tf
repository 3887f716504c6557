# Turns a map of regions into servers and their configuration files. It creates no resources.

locals {
  # A server's name, zone and ports depend only on its region, kind and number, so adding servers moves no other.
  layout = merge(flatten([
    for region, r in var.regions : [
      for k, kind in ["primary", "secondary", "analytics"] : {
        for i in range([r.primaries, r.secondaries, r.analytics][k]) : "${region}-${kind}-${i + 1}" => {
          region     = region
          kind       = kind
          zone       = element(r.zones, i + k)
          zone_index = (i + k) % length(r.zones)
          ports      = var.domain == null ? [for p in range(3) : r.port + 30 * k + 3 * i + p] : [7687, 7474, 6000]
          # Analytics servers stay out of a region's endpoint, unless it has no others.
          endpoint = kind != "analytics" || r.primaries + r.secondaries == 0
        }
      }
    ]
  ])...)

  hosts = { for name in keys(local.layout) : name => var.domain == null ? "127.0.0.1" : "${name}.${var.domain}" }
  servers = {
    for name, s in local.layout : name => merge(s, {
      host    = local.hosts[name]
      bolt    = "${local.hosts[name]}:${s.ports[0]}"
      http    = "${local.hosts[name]}:${s.ports[1]}"
      cluster = "${local.hosts[name]}:${s.ports[2]}"
    })
  }

  primaries = { for name, s in local.staying : name => s if s.kind == "primary" }
  topology  = { primaries = length(local.primaries), secondaries = length(local.staying) - length(local.primaries) }
  quorum    = floor(local.topology.primaries / 2) + 1

  failure_domains = {
    for name, s in local.primaries :
    { server = name, zone = "${s.region}/${s.zone}", region = s.region }[var.survive] => name... if var.survive != "none"
  }
  fatal_failures = [
    for domain, lost in local.failure_domains :
    "losing ${domain} leaves ${local.topology.primaries - length(lost)} of ${local.topology.primaries} primaries"
    if local.topology.primaries - length(lost) < local.quorum
  ]

  listen_host = var.domain == null ? "127.0.0.1" : "0.0.0.0"
  settings = {
    for name, s in local.servers : name => merge(
      {
        "server.name"                       = name
        "server.region"                     = s.region
        "server.zone"                       = s.zone
        "server.default_listen_address"     = local.listen_host
        "server.default_advertised_address" = s.host
        "server.bolt.listen_address"        = ":${s.ports[0]}"
        "server.http.listen_address"        = ":${s.ports[1]}"
        "server.cluster.listen_address"     = ":${s.ports[2]}"
        "dbms.cluster.endpoints"            = join(",", values(local.primaries)[*].cluster)

        "initial.server.mode_constraint"                 = s.kind == "primary" ? "PRIMARY" : "SECONDARY"
        "initial.server.tags"                            = s.kind == "analytics" ? "${s.region},analytics" : s.region
        "initial.dbms.default_primaries_count"           = local.topology.primaries
        "initial.dbms.default_secondaries_count"         = local.topology.secondaries
        "initial.dbms.automatically_enable_free_servers" = true

        # Every primary votes on the system database, so that it survives whatever the layout survives.
        "dbms.cluster.minimum_initial_system_primaries_count" = local.topology.primaries
        # Rolling restarts read the replication status, and must keep working after passwords have changed.
        "dbms.security.cluster_status_auth_enabled" = false
      },
      lookup(var.region_settings, s.region, {}),
      var.settings,
    )
  }
}
