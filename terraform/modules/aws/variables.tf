variable "regions" {
  description = <<-END
    Servers by AWS region. `size` is small, medium, large or an instance type. Without `network` a VPC is created with
    the range `cidr`. With it, `cidr` is the range of that VPC and `subnet_ids` has a private subnet for each of `zones`.
    `disk_iops` and `disk_throughput` (MiB/s) raise gp3's 3000 and 125. `nat` is zonal for one gateway in the first
    zone, or regional for one that spans the zones.
  END
  type = map(object({
    cidr            = string
    primaries       = optional(number, 1)
    secondaries     = optional(number, 0)
    analytics       = optional(number, 0)
    size            = optional(string, "small")
    analytics_size  = optional(string)
    disk_gb         = optional(number, 100)
    disk_iops       = optional(number)
    disk_throughput = optional(number)
    nat             = optional(string, "zonal")
    zones           = optional(list(string), ["a", "b", "c"])
    image           = optional(string)
    kms_key         = optional(string)
    network = optional(object({
      vpc_id          = string
      subnet_ids      = list(string)
      route_table_ids = optional(list(string), [])
    }))
  }))

  validation {
    condition     = alltrue([for r in var.regions : contains(["zonal", "regional"], r.nat)])
    error_message = "nat must be zonal or regional."
  }
  validation {
    condition     = alltrue([for r in var.regions : r.network != null || can(regex("/(1[6-9]|2[0-4])$", r.cidr))])
    error_message = "The cidr of a new VPC must be between /16 and /24."
  }
  validation {
    condition     = alltrue([for r in var.regions : can(regex("^[a-z](,[a-z]){0,5}$", join(",", r.zones)))])
    error_message = "zones must be one to six letters, such as [\"a\", \"c\", \"d\"]."
  }
  validation {
    condition     = alltrue([for r in var.regions : try(length(r.network.subnet_ids) == length(r.zones), true)])
    error_message = "network.subnet_ids needs one subnet for each of the region's zones, in the same order."
  }
  validation {
    condition = !var.peering || length(var.regions) == 1 || alltrue([
      for r in var.regions : try(length(r.network.route_table_ids) > 0, true)
    ])
    error_message = "Peering an existing VPC needs network.route_table_ids. If the VPCs are connected already, set peering = false."
  }
  validation {
    condition = alltrue(flatten([
      for r in var.regions : [
        for size in compact([r.size, r.analytics_size]) : can(regex("^(small|medium|large|[\\w-]+\\.[\\w-]+)$", size))
      ]
    ]))
    error_message = "A size must be small, medium, large or an instance type such as r7i.xlarge."
  }
}

variable "peering" {
  description = "Whether to peer the VPCs with each other. Turn it off if they are connected already."
  type        = bool
  default     = true
}

variable "name" {
  description = "Prefix of resource names; unique for each cluster."
  type        = string
  default     = "graticule"

  validation {
    condition     = can(regex("^[a-z][a-z0-9-]{0,16}[a-z0-9]$", var.name))
    error_message = "name must be 2 to 18 lower-case letters, digits and dashes, starting with a letter."
  }
}

variable "domain" {
  description = "Private DNS zone to create. It is the global endpoint; REGION.DOMAIN are the regional ones."
  type        = string
}

variable "package" {
  description = "Path or URL of a Linux archive from `make dist`. A change restarts the servers one at a time."
  type        = string
}

variable "client_cidrs" {
  description = "Networks that may reach Bolt and HTTPS, besides those of the regions."
  type        = list(string)
  default     = []

  validation {
    condition     = alltrue([for cidr in var.client_cidrs : can(cidrnetmask(cidr))])
    error_message = "client_cidrs must be IPv4 networks, such as 10.8.0.0/16."
  }
}

variable "metrics_cidrs" {
  description = "Networks that may read the Prometheus metrics on port 2004, without a login or TLS. The first one restarts the servers in turn."
  type        = list(string)
  default     = []

  validation {
    condition     = alltrue([for cidr in var.metrics_cidrs : can(cidrnetmask(cidr))])
    error_message = "metrics_cidrs must be IPv4 networks, such as 10.8.0.0/16."
  }
}

variable "tls" {
  description = "PEM certificate for DOMAIN and *.DOMAIN, its key and its authority; generated if null."
  type        = object({ certificate = string, private_key = string, ca = string })
  default     = null
  sensitive   = true
}

variable "backup" {
  description = <<-END
    A systemd calendar (empty for no backups), how many backups of each database to keep, how long one run may take,
    for how many days a deleted or overwritten backup can be recovered, and the public keys to encrypt backups to.
  END
  type = object({
    schedule     = optional(string, "daily")
    keep         = optional(number, 14)
    timeout      = optional(string, "20h")
    history_days = optional(number, 14)
    recipients   = optional(list(string), [])
  })
  default = {}

  validation {
    condition     = contains(range(7, 91), var.backup.history_days)
    error_message = "backup.history_days must be a whole number from 7 to 90."
  }
}

variable "seed_buckets" {
  description = "Other buckets, in any region, that the servers may read seeds from, such as that of a cluster to be restored."
  type        = set(string)
  default     = []
}

variable "survive" {
  description = "The largest failure that must leave a quorum: none, server, zone or region. Checked at plan time."
  type        = string
  default     = "server"
}

variable "admin_password" {
  description = "Initial password of the user neo4j; generated if null."
  type        = string
  default     = null
  sensitive   = true
}

variable "settings" {
  description = "Further server settings. A change restarts the servers one at a time."
  type        = map(string)
  default     = {}
}

variable "otlp_endpoint" {
  description = "URL of an OTLP/HTTP collector for traces."
  type        = string
  default     = null
}

variable "force_destroy" {
  description = "Whether destroying also deletes the backups, and skips the final snapshots of the data volumes."
  type        = bool
  default     = false
}

variable "client_vpcs" {
  description = "Other VPCs that should resolve the cluster's names."
  type        = list(object({ region = string, vpc_id = string }))
  default     = []
}

variable "package_sha256" {
  description = "SHA-256 of the archive, as in SHA256SUMS. A `package` that is a URL needs it."
  type        = string
  default     = null
}

variable "cluster_secret" {
  description = "Secret that the servers share; generated if null. A change restarts them one at a time."
  type        = string
  default     = null
  sensitive   = true
}

variable "accepted_secret" {
  description = "The previous cluster secret, during a rotation."
  type        = string
  default     = null
  sensitive   = true
}

variable "environment" {
  description = "Environment variables of the servers, such as OTEL_TRACES_SAMPLER_ARG or OTEL_EXPORTER_OTLP_HEADERS."
  type        = map(string)
  default     = {}
  sensitive   = true
}

variable "removed_servers" {
  description = "Servers that the others deallocate and drop. A primary can leave `regions` only after that."
  type        = set(string)
  default     = []
}

variable "seed_kms_keys" {
  description = "ARNs of the KMS keys that objects in seed_buckets are encrypted with."
  type        = list(string)
  default     = []
}

variable "ldap_password" {
  description = "Password of the LDAP system account, which reaches the servers as a file. The rest of sign-on is in `settings`."
  type        = string
  default     = null
  sensitive   = true
}

variable "provider_ca" {
  description = "PEM authorities of the OIDC and LDAP providers, if they are private."
  type        = string
  default     = null
}

variable "backup_identity" {
  description = "Content of the key file from `graticule backup keygen`, with which the servers read encrypted archives and backups."
  type        = string
  default     = null
  sensitive   = true
}

variable "archive_locations" {
  description = "Places besides the output archive_uri where the servers may keep archives, such as s3://bucket/site-a."
  type        = set(string)
  default     = []

  validation {
    condition     = alltrue([for uri in var.archive_locations : can(regex("^s3://[a-z0-9._-]+(/[\\w.=-]+)*$", uri))])
    error_message = "archive_locations takes s3://BUCKET or s3://BUCKET/PATH, with letters, digits and _.=- in the path and no final slash."
  }
}

variable "standby_sources" {
  description = "Places with another cluster's archives, such as s3://bucket/site-b. The servers may read them and write a fence."
  type        = set(string)
  default     = []

  validation {
    condition     = alltrue([for uri in var.standby_sources : can(regex("^s3://[a-z0-9._-]+(/[\\w.=-]+)*$", uri))])
    error_message = "standby_sources takes s3://BUCKET or s3://BUCKET/PATH, with letters, digits and _.=- in the path and no final slash."
  }
}

variable "archive_kms_keys" {
  description = "ARNs of the KMS keys of the buckets in archive_locations and standby_sources."
  type        = list(string)
  default     = []
}
