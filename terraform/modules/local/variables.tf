variable "regions" {
  description = "Servers by region. A region uses 90 ports from `port` on, by default derived from its name. `size` is ignored."
  type = map(object({
    primaries   = optional(number, 1)
    secondaries = optional(number, 0)
    analytics   = optional(number, 0)
    size        = optional(string)
    port        = optional(number)
  }))

  validation {
    condition     = alltrue([for r in var.regions : r.port == null ? true : r.port >= 1024 && r.port <= 65400])
    error_message = "A region's port must be between 1024 and 65400."
  }
}

variable "binary" {
  description = "Path of the graticule binary. When its content changes, the servers restart one at a time."
  type        = string

  validation {
    condition     = fileexists(var.binary)
    error_message = "The binary does not exist: run `make build`."
  }
}

variable "directory" {
  description = "Where each server gets a folder for its data and log. Fixed at creation."
  type        = string
  default     = ".graticule"
}

variable "round_trip_ms" {
  description = "Emulated round trip between two regions."
  type        = number
  default     = 40

  validation {
    condition     = var.round_trip_ms >= 0
    error_message = "round_trip_ms must not be negative."
  }
}

variable "round_trips_ms" {
  description = "Round trips of particular pairs, such as { \"eu-west/ap-south\" = 120 }."
  type        = map(number)
  default     = {}

  validation {
    condition = alltrue([
      for pair, ms in var.round_trips_ms : ms >= 0 && length(setintersection(split("/", pair), keys(var.regions))) == 2
    ])
    error_message = "Each key must be two of the regions with a slash between them, and no round trip may be negative."
  }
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

variable "removed_servers" {
  description = "Servers to deallocate, drop and delete. A plan that removes a primary is refused unless it is named here."
  type        = set(string)
  default     = []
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

variable "environment" {
  description = "Environment variables of the servers, such as OTEL_TRACES_SAMPLER_ARG or OTEL_EXPORTER_OTLP_HEADERS."
  type        = map(string)
  default     = {}
  sensitive   = true

  validation {
    condition     = alltrue([for k, v in var.environment : can(regex("^[A-Za-z_]\\w*$", k)) && !can(regex("['\\r\\n]", v))])
    error_message = "An environment variable needs a plain name, and a value of one line without a single quote."
  }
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
