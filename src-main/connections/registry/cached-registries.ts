import { refused } from '../../base/failures.ts'
import type { HttpAddress } from '../http/http-address.ts'
import { registryClient, type RegistryClient } from './client.ts'

interface CachedRegistry {
  readonly url: string
  readonly client: RegistryClient
}

export interface CachedRegistries {
  /** Null if the connection has no registry. Throws NOT_FOUND for an unknown connection. */
  find(connection: string): CachedRegistry | null
  /** Throws REFUSED if the connection has no registry. */
  get(connection: string): CachedRegistry
}

/** Keeps one client for the registry of each connection, and replaces it when the settings change. */
export function cachedRegistries(
  addressOf: (connection: string) => HttpAddress | null,
  clientOf: (address: HttpAddress) => RegistryClient = registryClient,
): CachedRegistries {
  const cached = new Map<string, CachedRegistry & { readonly settings: string }>()
  const find = (connection: string): CachedRegistry | null => {
    const address = addressOf(connection)
    if (address === null) {
      cached.delete(connection)
      return null
    }
    const settings = JSON.stringify(address)
    const known = cached.get(connection)
    if (known?.settings === settings) return known
    const made = { settings, url: address.url, client: clientOf(address) }
    cached.set(connection, made)
    return made
  }
  return {
    find,
    get(connection) {
      const found = find(connection)
      if (found !== null) return found
      const message = 'this connection has no schema registry'
      if (connection === 'local') throw refused(message, 'Start the cluster if it is stopped, or turn its registry on.')
      throw refused(message, 'Add one in the connection settings.', 'REGISTRY_REQUIRED')
    },
  }
}
