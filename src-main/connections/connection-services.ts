// Holds the addresses of the services that belong to a connection's cluster: Kafka Connect and the AWS Glue schema registry. They are
// stored apart from the connection's other settings. A temporary connection keeps them in memory only, because its id may mean another
// cluster the next time that the app starts.
import type { ConnectionView } from '../contract/views/app.ts'
import type { ServiceAddresses } from '../settings/service-addresses.ts'
import type { Settings } from '../settings/settings.ts'

type Services = Pick<ConnectionView, 'connect' | 'glue'>

export interface ConnectionServiceStore {
  read(connectionId: string): Services
  /** A null address is deleted, and an undefined one is left unchanged. */
  write(connectionId: string, services: Services): void
}

export function createConnectionServiceStore(
  settings: Pick<Settings, 'connectAddresses' | 'glueAddresses'>,
  isTemporary: (connectionId: string) => boolean,
): ConnectionServiceStore {
  const connectAddresses = keepTemporaryInMemory(settings.connectAddresses, isTemporary)
  const glueAddresses = keepTemporaryInMemory(settings.glueAddresses, isTemporary)
  return {
    read(id) {
      const glue = glueAddresses.read(id)
      return { connect: connectAddresses.read(id), ...(glue === null ? {} : { glue }) }
    },
    write(id, { connect, glue }) {
      if (connect !== undefined) connectAddresses.write(id, connect)
      if (glue !== undefined) glueAddresses.write(id, glue)
    },
  }
}

function keepTemporaryInMemory<Address>(
  saved: ServiceAddresses<Address>,
  isTemporary: (connectionId: string) => boolean,
): ServiceAddresses<Address> {
  const inMemory = new Map<string, Address | null>()
  return {
    read: id => (isTemporary(id) ? (inMemory.get(id) ?? null) : saved.read(id)),
    write(id, address) {
      if (isTemporary(id)) inMemory.set(id, address)
      else saved.write(id, address)
    },
  }
}
