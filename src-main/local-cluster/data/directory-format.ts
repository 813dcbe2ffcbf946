// The format versions of the local cluster's data directory, which `cluster.json` stores. A release of this app rejects a version that it
// does not know, so raising the version keeps older releases away from data that they would mishandle.
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { refuseNewerLevels } from '../../../broker-core/broker/controller/newer-levels.ts'
import { storedLevels } from '../../../broker-core/broker/metadata-log/stored-levels.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'

/** Written by earlier releases, for feature levels up to those of Kafka 4.3. It is raised when the directory is opened. */
export const firstFormat = 1
/** A release that only knows the first format might serve secured records without authentication. */
export const secondFormat = 2

/** Used only while the restore of a snapshot is swapping the brokers' folders. `cluster.json` then also has the field `restoring`. */
export const restoringFormat = 3

/** The part of `cluster.json` that says what kind of directory this is. */
interface Format {
  readonly version: typeof firstFormat | typeof secondFormat
  /** The second format means a secured cluster unless this flag is set, so that losing the flag cannot disable security. */
  readonly isUnsecured?: true | undefined
}

export const hasSecuredFormat = ({ isUnsecured, version }: Format): boolean => version === secondFormat && isUnsecured !== true

export const securedFormat: Format = { version: secondFormat, isUnsecured: undefined }

export const unsecuredFormat: Format = { version: secondFormat, isUnsecured: true }

/** Throws NewerLevelError if the brokers' files have a feature level that is too new for this release. Does not modify anything. */
export function checkFeatureLevels(dataDirectory: string): void {
  const env = nodeEnv({ logger: { write: () => undefined } })
  for (const folder of listBrokerFolders(dataDirectory)) refuseNewerLevels(storedLevels(folder, env), folder)
}

function listBrokerFolders(dataDirectory: string): string[] {
  try {
    return readdirSync(dataDirectory).flatMap(name => (/^broker-\d+$/.test(name) ? join(dataDirectory, name) : []))
  } catch {
    // A missing directory is created later, and one that cannot be read is reported then.
    return []
  }
}
