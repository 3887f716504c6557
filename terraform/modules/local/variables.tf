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
  description = "Where each server gets a folder for its data and log. Destroying a server deletes its folder."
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
