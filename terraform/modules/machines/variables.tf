variable "regions" {
  description = "Servers, zones and network range by region."
  type = map(object({
    primaries   = number
    secondaries = number
    analytics   = number
    zones       = list(string)
    cidr        = string
  }))

  validation {
    condition = alltrue([
      for r in var.regions : try(cidrsubnet(r.cidr, 0, 0) == r.cidr && can(cidrnetmask(r.cidr)), false)
    ])
    error_message = "Each region's cidr must be an IPv4 network address, such as 10.1.0.0/20."
  }
}

variable "domain" {
  description = "DNS name of the cluster."
  type        = string

  validation {
    condition     = can(regex("^([a-z0-9-]+\\.)+[a-z0-9-]+$", var.domain))
    error_message = "domain must be a lower-case DNS name without a final dot, such as graph.example.internal."
  }
}

variable "package" {
  description = "Path or URL of a Linux archive from `make dist`."
  type        = string

  validation {
    condition     = can(regex("_linux_(amd64|arm64)\\.tar\\.gz$", var.package)) && (can(regex("^https?://", var.package)) ? true : fileexists(var.package))
    error_message = "package must be a URL or an existing file, named *_linux_amd64.tar.gz or *_linux_arm64.tar.gz: run `make dist`."
  }
}

variable "tls" {
  description = "PEM certificate for DOMAIN and *.DOMAIN, its key and its authority; generated if null."
  type        = object({ certificate = string, private_key = string, ca = string })
  default     = null
  sensitive   = true
}

variable "backup" {
  description = "Where backups go, their systemd calendar (empty for none), how many of each database are kept, and the bucket's region."
  type = object({
    uri        = string
    schedule   = string
    keep       = number
    timeout    = optional(string, "20h")
    region     = optional(string, "")
    recipients = optional(list(string), [])
  })

  validation {
    condition     = alltrue([for key in var.backup.recipients : can(regex("^age1[a-z0-9]{58,}$", key))])
    error_message = "backup.recipients takes the public keys that `graticule backup keygen` prints, which begin with age1."
  }
  validation {
    condition     = can(regex("^[\\w *:,./~-]*$", var.backup.schedule)) && can(regex("^[1-9]\\d*$", var.backup.keep))
    error_message = "backup.schedule must be a systemd calendar such as \"daily\", and backup.keep at least 1."
  }
  validation {
    condition     = can(regex("^[1-9]\\d*(s|min|h|d)$", var.backup.timeout))
    error_message = "backup.timeout must be a number with s, min, h or d."
  }
}

variable "environment" {
  description = "Environment variables that the server and the backup need to reach object storage."
  type        = map(string)
  default     = {}
}

variable "cloud_functions" {
  description = "For each server, Bash that sets DEVICE and defines fetch, secret, create_object and delete_object."
  type        = map(string)
  default     = {}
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

  validation {
    condition     = var.admin_password == null || can(regex("^.{8,}$", var.admin_password))
    error_message = "admin_password needs at least 8 characters on one line."
  }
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

variable "metrics" {
  description = "Whether the servers open their metrics port, 2004."
  type        = bool
  default     = false
}

variable "package_sha256" {
  description = "SHA-256 of the archive, as in SHA256SUMS. A `package` that is a URL needs it."
  type        = string
  default     = null

  validation {
    condition     = var.package_sha256 == null ? !strcontains(var.package, "://") : can(regex("^[0-9a-f]{64}$", var.package_sha256))
    error_message = "package_sha256 must be 64 lower-case hexadecimal digits, and a package that is a URL needs it."
  }
  validation {
    condition     = var.package_sha256 == null || try(filesha256(var.package) == var.package_sha256, true)
    error_message = "The package file has another checksum than package_sha256."
  }
}

variable "cluster_secret" {
  description = "Secret that the servers share; generated if null. A change restarts them one at a time."
  type        = string
  default     = null
  sensitive   = true

  validation {
    condition     = var.cluster_secret == null || can(regex("^\\S{20,}$", var.cluster_secret))
    error_message = "cluster_secret needs at least 20 characters and no spaces: use `openssl rand -hex 32`."
  }
}

variable "accepted_secret" {
  description = "The previous cluster secret, during a rotation."
  type        = string
  default     = null
  sensitive   = true

  validation {
    condition     = var.accepted_secret == null || can(regex("^\\S{20,}$", var.accepted_secret))
    error_message = "accepted_secret needs at least 20 characters and no spaces: use `openssl rand -hex 32`."
  }
}

variable "secret_environment" {
  description = "Environment variables of the servers, such as OTEL_TRACES_SAMPLER_ARG or OTEL_EXPORTER_OTLP_HEADERS."
  type        = map(string)
  default     = {}
  sensitive   = true

  validation {
    condition     = alltrue([for k, v in var.secret_environment : can(regex("^[A-Za-z_]\\w*$", k)) && !can(regex("['\\r\\n]", v))])
    error_message = "An environment variable needs a plain name, and a value of one line without a single quote."
  }
}

variable "removed_servers" {
  description = "Servers that the others deallocate and drop."
  type        = set(string)
  default     = []
}

variable "objects" {
  description = "Keys of the bucket's objects under servers/ and dropped/, which tell what earlier applies have left."
  type        = list(string)
  default     = []
}

variable "ldap_password" {
  description = "Password of the LDAP system account, which reaches the servers as a file. The rest of sign-on is in `settings`."
  type        = string
  default     = null
  sensitive   = true

  validation {
    condition     = var.ldap_password == null || can(regex("^\\S(.*\\S)?$", var.ldap_password))
    error_message = "ldap_password must be one line without spaces at its ends."
  }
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

  validation {
    condition     = var.backup_identity == null || can(regex("(?m)^\\s*AGE-SECRET-KEY-", var.backup_identity))
    error_message = "backup_identity must be the content of a key file, with a line that begins with AGE-SECRET-KEY-."
  }
}
