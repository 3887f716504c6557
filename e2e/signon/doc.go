// Command signon logs in to a real server through OIDC and LDAP, with the official drivers, the commands and Chromium.
// With -keycloak it starts Keycloak and OpenLDAP, and otherwise in-process providers. All listen on loopback.
// scripts/signon-test installs what it needs.
package main
