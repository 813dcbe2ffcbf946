import { dirname } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { readJsonFile, writeJsonFile } from './json-file.ts'
import { sharedValue } from './shared-value.ts'

/** The addresses are not validated here, so that one that only a later release can read is kept as it is. */
const fileSchema = z.looseObject({ version: z.literal(1), connections: z.record(z.string(), z.unknown()) })

/** The address of one service, such as Kafka Connect, for each saved connection. `connection` is the connection's id. */
export interface ServiceAddresses<Address> {
  read(connection: string): Address | null
  write(connection: string, address: Address | null): void
  /** Reloads what other instances of the app have saved. */
  refresh?(): void
}

/** Opens the file with the addresses of one service. */
export function openServiceAddresses<Address>(
  path: string,
  service: { readonly name: string; readonly address: z.ZodType<Address> },
  onProblem: (problem: string) => void,
): ServiceAddresses<Address> {
  const sharedFile = sharedValue({
    folder: dirname(path),
    read: () => readJsonFile(path, fileSchema, { version: 1, connections: {} }, onProblem),
    write: value => writeJsonFile(path, value),
    onUnsaved: error => onProblem(`the address of ${service.name} could not be saved: ${error.message}`),
  })
  return {
    refresh: sharedFile.refresh,
    read: connection => service.address.safeParse(sharedFile.value.connections[connection]).data ?? null,
    write(connection, address) {
      if (isDeepStrictEqual(sharedFile.value.connections[connection] ?? null, address)) return
      sharedFile.change(({ connections, ...otherFields }) => {
        const { [connection]: _previousAddress, ...others } = connections
        return { ...otherFields, connections: address === null ? others : { ...others, [connection]: address } }
      })
    },
  }
}
