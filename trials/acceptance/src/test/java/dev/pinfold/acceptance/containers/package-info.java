/// The container images, the Compose files and the Helm chart.
package dev.pinfold.acceptance.containers;
