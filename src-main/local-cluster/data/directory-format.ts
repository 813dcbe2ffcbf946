import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { metadataFeature, shareFeature } from '../../../broker-core/broker/controller/feature-levels.ts'
import { refuseNewerLevels } from '../../../broker-core/broker/controller/newer-levels.ts'
import { storedLevels } from '../../../broker-core/broker/metadata-log/stored-levels.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'

export const firstFormat = 1
/**
 * The format of a cluster that is secured, or that has feature levels of Kafka 4.4. Older releases reject it. Otherwise some of them
 * would serve secured records without authentication, and all would modify the brokers' files before failing on the levels.
 */
export const secondFormat = 2

/** Used only while a restore swaps the brokers' folders, together with the field `restoring`. Older releases reject it. */
export const restoringFormat = 3

/** The part of `cluster.json` that says what kind of directory this is. */
interface Format {
  readonly version: typeof firstFormat | typeof secondFormat
  /** The second format means a secured cluster unless this flag is set, so that losing the flag cannot disable security. */
  readonly isUnsecured?: true | undefined
}

export const hasSecuredFormat = ({ isUnsecured, version }: Format): boolean => version === secondFormat && isUnsecured !== true

export const securedFormat: Format = { version: secondFormat, isUnsecured: undefined }

/** The format upgrade that must precede feature levels of Kafka 4.4, which every new cluster has. */
export const formatForNewLevels = ({ version }: Format): Partial<Format> =>
  version === firstFormat ? { version: secondFormat, isUnsecured: true } : {}

/** Whether the releases that know only the first format support these levels. */
export const fitFirstFormat = (levels: ReadonlyMap<string, number>): boolean =>
  (levels.get(metadataFeature) ?? 0) <= 30 && (levels.get(shareFeature) ?? 0) <= 1

/**
 * Whether the cluster in the brokers' files fits the first format. False if there are no feature levels yet, because a new cluster is
 * then about to be created. Does not modify anything. Throws NewerLevelError.
 */
export function brokersFitFirstFormat(dataDirectory: string): boolean {
  const env = nodeEnv({ logger: { write: () => undefined } })
  const levelsByBroker = brokerFoldersIn(dataDirectory).map(folder => {
    const levels = storedLevels(folder, env)
    refuseNewerLevels(levels, folder)
    return levels
  })
  return levelsByBroker.some(levels => levels.has(metadataFeature)) && levelsByBroker.every(fitFirstFormat)
}

function brokerFoldersIn(dataDirectory: string): string[] {
  try {
    return readdirSync(dataDirectory).flatMap(name => (/^broker-\d+$/.test(name) ? join(dataDirectory, name) : []))
  } catch {
    // A missing directory is created later, and one that cannot be read is reported then.
    return []
  }
}
