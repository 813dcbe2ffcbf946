const side = String.raw`(?:\[[\dA-Fa-f:.]+\]|[^\s:,/=[\]]+)(?::(\d{1,5}))?`
const mapping = new RegExp(`^${side}=${side}$`)

export const mappingsMax = 200

/** Whether the text is `ADVERTISED=REACHABLE`, each with or without a port. */
export function isAddressMapping(text: string): boolean {
  const ports = mapping.exec(text)?.slice(1)
  return ports?.every(port => port === undefined || (Number(port) >= 1 && Number(port) <= 65_535)) ?? false
}

/** The names that Kubernetes allows for namespaces, pods and services. */
export const kubernetesName = /^[a-z\d](?:[a-z\d-]{0,61}[a-z\d])?$/

/** No part may begin with a hyphen or contain shell syntax, because ssh passes the host and the user to a `ProxyCommand`. */
export const sshDestination = /^(?:ssh:\/\/)?(?:\w[\w.+-]{0,99}@){0,2}(?:\w[\w.:+-]{0,252}|\[[\dA-Fa-f:.]{2,45}\](?::\d{1,5})?)$/
