apiVersion: v2
name: graticule
description: A Graticule cluster, or one region of it
type: application
version: 0.3.0-dev
