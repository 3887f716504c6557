variable "project" {
  description = "Project with the Compute Engine, Cloud DNS, IAM, Secret Manager and Cloud Storage APIs enabled."
  type        = string
}

variable "regions" {
  description = <<-END
    Servers by Google Cloud region. `size` is small, medium, large or a machine type. Without `subnetwork` one is
    created with the range `cidr`. With it, `cidr` is that subnetwork's range. With an arm64 package the three sizes
    are T2A machines, which few regions have: elsewhere name a machine type.
  END
  type = map(object({
    cidr           = string
    primaries      = optional(number, 1)
    secondaries    = optional(number, 0)
    analytics      = optional(number, 0)
    size           = optional(string, "small")
    analytics_size = optional(string)
    disk_gb        = optional(number, 100)
    disk_type      = optional(string, "pd-ssd")
    zones          = optional(list(string))
    image          = optional(string)
    kms_key        = optional(string)
    subnetwork     = optional(object({ id = string }))
  }))

  validation {
    condition     = var.network != null || alltrue([for r in var.regions : r.subnetwork == null])
    error_message = "An existing subnetwork needs `network` too."
  }
  validation {
    condition = alltrue(flatten([
      for r in var.regions : [for size in compact([r.size, r.analytics_size]) : can(regex("^(small|medium|large|\\w+-.+)$", size))]
    ]))
    error_message = "A size must be small, medium, large or a machine type such as n2-highmem-4."
  }
}

variable "network" {
  description = "An existing VPC network of the project; one is created if null."
  type        = object({ id = string })
  default     = null
}

variable "bucket_location" {
  description = "Where packages and backups are stored, such as europe-west1 or EU. Set it if there are several regions. Fixed at creation."
  type        = string
  default     = null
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
  description = "Other buckets that the servers may read seeds from, such as that of a cluster to be restored."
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
  description = "Whether destroying also deletes the backups, and skips the final snapshots of the data disks."
  type        = bool
  default     = false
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

variable "client_networks" {
  description = "URLs of other VPC networks that should resolve the cluster's names."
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
  description = "Places besides the output archive_uri where the servers may keep archives, such as gs://bucket/site-a."
  type        = set(string)
  default     = []

  validation {
    condition     = alltrue([for uri in var.archive_locations : can(regex("^gs://[a-z0-9._-]+(/[\\w.=-]+)*$", uri))])
    error_message = "archive_locations takes gs://BUCKET or gs://BUCKET/PATH, with letters, digits and _.=- in the path and no final slash."
  }
}

variable "standby_sources" {
  description = "Places with another cluster's archives, such as gs://bucket/site-b. The servers may read them and write a fence."
  type        = set(string)
  default     = []

  validation {
    condition     = alltrue([for uri in var.standby_sources : can(regex("^gs://[a-z0-9._-]+(/[\\w.=-]+)*$", uri))])
    error_message = "standby_sources takes gs://BUCKET or gs://BUCKET/PATH, with letters, digits and _.=- in the path and no final slash."
  }
}
