import { kubernetesName } from '../../shared/text/tunnel-text.ts'

/** What kubectl forwards to. Both parts are valid Kubernetes names, so neither can be mistaken for an option. */
export interface KubernetesTarget {
  /** `pod/NAME` or `service/NAME`. */
  readonly resource: string
  /** Undefined means the namespace of kubectl's context. */
  readonly namespace: string | undefined
}

/** What the user has entered. */
export interface KubernetesScope {
  readonly namespace: string | null
  readonly bootstrapHosts: readonly string[]
}

/** A name that ends in one of these is an ordinary host name, unless the connection has such a namespace. */
const domainSuffixes = new Set(['com', 'net', 'org', 'io', 'edu', 'gov', 'local', 'localdomain', 'internal', 'lan', 'corp'])

/**
 * Parses `POD.SERVICE.NAMESPACE.svc…`, `SERVICE.NAMESPACE.svc…`, and their short forms, in which a first label that ends in a number is a
 * StatefulSet pod.
 */
function parseName(host: string): (KubernetesTarget & { readonly isQualified: boolean }) | undefined {
  const all = host.toLowerCase().replace(/\.$/, '').split('.')
  const end = all.indexOf('svc', 2)
  const isQualified = end !== -1
  const parts = isQualified ? all.slice(0, end) : all
  const [name = '', second, third] = parts
  if (parts.length > 3 || name === 'localhost' || !parts.every(part => kubernetesName.test(part))) return undefined
  const isPod = isQualified ? parts.length === 3 : /-\d+$/.test(name)
  if (isPod) return { resource: `pod/${name}`, namespace: third, isQualified }
  return third === undefined ? { resource: `service/${name}`, namespace: second, isQualified } : undefined
}

/** Undefined for IP addresses, and for host names that have nothing to do with Kubernetes. */
export function findKubernetesTarget(host: string, scope: KubernetesScope): KubernetesTarget | undefined {
  const parse = (name: string) => {
    const target = parseName(name)
    const isDomain = target?.isQualified === false && domainSuffixes.has(target.namespace ?? '')
    return isDomain && target.namespace !== scope.namespace ? undefined : target
  }
  const target = parse(host)
  if (target === undefined) return undefined
  const { resource, namespace, isQualified } = target
  if (!resource.startsWith('pod/') || isQualified) return { resource, namespace: namespace ?? scope.namespace ?? undefined }
  // Brokers advertise short names only for their own namespace.
  const known = [scope.namespace, ...scope.bootstrapHosts.map(it => parse(it)?.namespace)].flatMap(it => it ?? [])
  if (namespace === undefined) return { resource, namespace: known[0] }
  return known.includes(namespace) ? { resource, namespace } : undefined
}
