# What the cloud modules have in common: credentials, and the scripts that install and update a virtual machine.
#
# A machine's boot script never changes. It starts a timer, which fetches the machine's
# update script from a bucket and runs it. Terraform changes only those objects, so it never restarts a server itself.

locals {
  servers      = module.config.servers
  package_hash = filesha256(var.package)
  package_key  = "packages/${local.package_hash}.tar.gz"
  urls         = { for name, s in local.servers : name => "https://${s.host}:7473" }

  # The first of these that is ready takes the backup.
  backup_order = flatten([
    for kind in ["secondary", "analytics", "primary"] : [for name, s in local.servers : local.urls[name] if s.kind == kind]
  ])

  # Two ranges overlap if one contains the first address of the other.
  overlaps = distinct(flatten([
    for a, x in var.regions : [
      for b, y in var.regions : join(" and ", sort(["${a} (${x.cidr})", "${b} (${y.cidr})"]))
      if a != b && cidrsubnet("${cidrhost(y.cidr, 0)}/${split("/", x.cidr)[1]}", 0, 0) == x.cidr
    ]
  ]))

  # Files of /etc/graticule. A change to any of them needs a restart.
  files = {
    for name in keys(local.servers) : name => {
      "graticule.conf" = module.config.files[name]
      "public.crt"     = local.certificate
      "ca.crt"         = local.ca
      "environment" = join("", [
        for k, v in merge(var.environment, module.config.environment[name], {
          NEO4J_AUTH_FILE                  = "/etc/graticule/auth"
          NEO4J_server_cluster_secret_FILE = "/etc/graticule/cluster-secret"
        }) : "${k}='${v}'\n"
      ])
    }
  }

  update_variables = {
    for name, s in local.servers : name => {
      NAME            = name
      KIND            = s.kind
      SELF            = local.urls[name]
      PRIMARIES       = join(" ", [for other, o in local.servers : local.urls[other] if o.kind == "primary"])
      SECONDARIES     = join(" ", [for other, o in local.servers : local.urls[other] if o.kind != "primary"])
      PACKAGE         = local.package_key
      PACKAGE_HASH    = local.package_hash
      REVISION        = sha256(jsonencode([local.package_hash, local.files[name]]))
      FILES           = join(" ", [for file, content in local.files[name] : "${file}:${base64encode(content)}"])
      BACKUP_URI      = var.backup.uri
      BACKUP_SCHEDULE = var.backup.schedule
      BACKUP_KEEP     = var.backup.keep
      BACKUP_ORDER    = join(" ", local.backup_order)
    }
  }
}

module "config" {
  source = "../config"

  regions       = var.regions
  survive       = var.survive
  domain        = var.domain
  otlp_endpoint = var.otlp_endpoint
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
  }, var.settings)
}
