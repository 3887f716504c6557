# What the cloud modules have in common: credentials, and the scripts that install and update a virtual machine.
#
# A machine's boot script never changes. It starts a timer, which fetches the machine's
# update script from a bucket and runs it. Terraform changes only those objects, so it never restarts a server itself.

locals {
  servers      = module.config.servers
  staying      = module.config.staying
  package_url  = strcontains(var.package, "://")
  package_hash = local.package_url ? var.package_sha256 : filesha256(var.package)
  package_key  = "packages/${local.package_hash}.tar.gz"
  urls         = { for name, s in local.servers : name => "https://${s.host}:7473" }

  # The first of these that is ready takes the backup. Those in the bucket's region come first.
  backup_order = flatten([
    for near in [true, false] : [
      for kind in ["secondary", "analytics", "primary"] : [
        for name, s in local.staying : local.urls[name] if s.kind == kind && (s.region == var.backup.region) == near
      ]
    ]
  ])

  existing = flatten([for key in var.objects : regexall("^servers/(.+)\\.sh$", key)])
  undropped_primaries = [
    for name in local.existing : name if contains(var.removed_servers, name) && can(regex("-primary-\\d+$", name)) &&
    !contains(keys(local.servers), name) && !contains(var.objects, "dropped/${name}")
  ]

  # Two ranges overlap if one contains the first address of the other.
  overlaps = distinct(flatten([
    for a, x in var.regions : [
      for b, y in var.regions : join(" and ", sort(["${a} (${x.cidr})", "${b} (${y.cidr})"]))
      if a != b && cidrsubnet("${cidrhost(y.cidr, 0)}/${split("/", x.cidr)[1]}", 0, 0) == x.cidr
    ]
  ]))

  accepted_secret_variable = {
    for name in ["NEO4J_server_cluster_accepted__secret_FILE"] :
    name => "/etc/graticule/accepted-secret" if nonsensitive(var.accepted_secret != null)
  }

  ldap_password_variable = {
    for name in local.ldap_secret_names : "NEO4J_dbms_security_ldap_authorization_system__password_FILE" => "/etc/graticule/${name}"
  }
  provider_ca_file = { for name in ["provider-ca.crt"] : name => var.provider_ca if var.provider_ca != null }
  file_settings = merge(
    { for name in keys(local.provider_ca_file) : "dbms.security.provider_ca_file" => "/etc/graticule/${name}" },
    { for name in local.identity_names : "dbms.backup.identity_file" => "/etc/graticule/${name}" },
  )

  metrics_settings = {
    for name, value in { enabled = "true", endpoint = "0.0.0.0:2004" } : "server.metrics.prometheus.${name}" => value if var.metrics
  }

  # Files of /etc/graticule. A change to any of them needs a restart.
  files = {
    for name in keys(local.servers) : name => merge(local.provider_ca_file, {
      "graticule.conf" = module.config.files[name]
      "environment" = join("", [
        for k, v in merge(var.environment, module.config.environment[name], {
          NEO4J_AUTH_FILE                  = "/etc/graticule/auth"
          NEO4J_server_cluster_secret_FILE = "/etc/graticule/cluster-secret"
        }, local.accepted_secret_variable, local.ldap_password_variable) : "${k}='${v}'\n"
      ])
    })
  }

  update_variables = {
    for name, s in local.servers : name => {
      NAME            = name
      KIND            = s.kind
      HOST            = s.host
      SELF            = local.urls[name]
      PRIMARIES       = join(" ", [for other, o in local.staying : local.urls[other] if o.kind == "primary"])
      SECONDARIES     = join(" ", [for other, o in local.staying : local.urls[other] if o.kind != "primary"])
      PACKAGE         = local.package_url ? var.package : local.package_key
      PACKAGE_HASH    = local.package_hash
      REVISION        = sha256(jsonencode([local.package_hash, local.files[name], [for k, hash in local.secret_hashes : hash if k != "tls-key"]]))
      FILES           = join(" ", [for file, content in local.files[name] : "${file}:${base64encode(content)}"])
      CERTIFICATE     = base64encode(local.certificate)
      CA              = base64encode(local.ca)
      SECRET_HASHES   = join(" ", [for k, hash in local.secret_hashes : "${k}:${hash}"])
      BACKUP_TIMEOUT  = var.backup.timeout
      BACKUP_URI      = var.backup.uri
      BACKUP_SCHEDULE = var.backup.schedule
      BACKUP_KEEP     = var.backup.keep
      BACKUP_ORDER    = join(" ", local.backup_order)

      BACKUP_RECIPIENTS = join(",", var.backup.recipients)

      SERVERS           = join(" ", keys(local.servers))
      REMOVED           = join(" ", var.removed_servers)
      LEAVING_PRIMARIES = join(" ", [for other, o in local.servers : local.urls[other] if o.kind == "primary" && contains(var.removed_servers, other)])
      MAX_PRIMARIES     = module.config.topology.primaries
      MAX_SECONDARIES   = module.config.topology.secondaries
    }
  }
}

module "config" {
  source = "../config"

  regions       = var.regions
  survive       = var.survive
  domain        = var.domain
  otlp_endpoint = var.otlp_endpoint

  removed_servers  = var.removed_servers
  existing_servers = local.existing

  settings = merge({
    "server.directories.data"              = "/var/lib/graticule/data"
    "server.bolt.tls_level"                = "REQUIRED"
    "server.https.enabled"                 = true
    "server.http.listen_address"           = "127.0.0.1:7474"
    "server.http.allowed_hosts"            = "localhost,${var.domain},.${var.domain}"
    "dbms.ssl.policy.bolt.enabled"         = true
    "dbms.ssl.policy.bolt.base_directory"  = "/etc/graticule"
    "dbms.ssl.policy.bolt.private_key"     = "tls-key"
    "dbms.ssl.policy.https.base_directory" = "/etc/graticule"
    "dbms.ssl.policy.https.private_key"    = "tls-key"
    # Clients need to reach only their region's load balancer.
    "dbms.routing.default_router" = "SERVER"
    # Longer than the load balancers take to notice a failing probe.
    "server.shutdown.drain_time" = "20s"
  }, local.file_settings, local.metrics_settings, var.settings)
}
