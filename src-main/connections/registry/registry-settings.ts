import type { ConnectionSecurity, ConnectionTestStep, RegistrySettings } from '../../contract/views/app.ts'
import type { ConnectionSecrets } from '../connection-secrets.ts'
import { type HttpAddress, httpAddress } from '../http/http-address.ts'
import { registryClient } from './client.ts'
import { fetchSubjectNames } from './paged-list.ts'

/** Combines a connection's schema registry settings with their secrets and its tunnel. Returns null if it has no registry. */
export const registryAddress = (
  registry: RegistrySettings | null,
  security: ConnectionSecurity | null,
  secrets: ConnectionSecrets,
  tunnel?: HttpAddress['route'],
): HttpAddress | null =>
  httpAddress(registry, security, {
    password: secrets.registryPassword,
    token: secrets.registryToken,
    ...(registry?.oauth && { clientSecret: secrets.registryClientSecret }),
    keyPem: secrets.registryKeyPem,
    proxyPassword: secrets.registryProxyPassword,
    ...(tunnel && { route: tunnel }),
  })

/** Tests the registry, as the last step of a connection test. It does not depend on the other steps. */
export async function testRegistry(address: HttpAddress, signal: AbortSignal): Promise<ConnectionTestStep> {
  const startMs = performance.now()
  const createStep = (state: 'ok' | 'failed', detail: string): ConnectionTestStep => ({
    step: 'registry',
    state,
    detail,
    durationMs: Math.round(performance.now() - startMs),
  })
  try {
    const { items, cut: truncationNote } = await fetchSubjectNames(registryClient(address), signal)
    return createStep(
      'ok',
      `${truncationNote === null ? '' : 'more than '}${items.length} ${items.length === 1 ? 'subject' : 'subjects'}`,
    )
  } catch (error) {
    return createStep('failed', (error as Error).message)
  }
}
