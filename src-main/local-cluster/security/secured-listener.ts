import { readFileSync } from 'node:fs'
import { type ClusterShape, securedBootstrapOf } from '../cluster-shape.ts'

/** The connection details of a secured cluster, as `startCluster` returns them. Undefined for a cluster that is not secured. */
export function securedListenerOf(shape: ClusterShape) {
  const { security } = shape
  const bootstrap = securedBootstrapOf(shape)
  if (security === undefined || bootstrap === undefined) return undefined
  const toCredentials = ({ name, password }: { name: string; password: string }) => ({ username: name, password })
  return {
    bootstrap,
    // `authority` is the path of the CA certificate.
    ca: readFileSync(security.authority, 'utf8'),
    clientFolder: security.clientFolder,
    application: toCredentials(security.application),
    administrator: toCredentials(security.administrator),
  }
}
