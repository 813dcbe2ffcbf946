// The format versions of the local cluster's data directory, which `cluster.json` stores. A release of this app rejects a version that it
// does not know, so raising the version keeps older releases away from data that they would mishandle.
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { metadataFeature, shareFeature } from '../../../broker-core/broker/controller/feature-levels.ts'
import { refuseNewerLevels } from '../../../broker-core/broker/controller/newer-levels.ts'
import { storedLevels } from '../../../broker-core/broker/metadata-log/stored-levels.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'

/** An unsecured cluster with feature levels up to those of Kafka 4.3. */
export const firstFormat = 1
/**
 * A cluster that is secured, or that has feature levels of Kafka 4.4. An older release might serve the secured records without
 * authentication, and would modify the brokers' files before it failed on the feature levels.
 */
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

/** Returns the fields to change in `cluster.json` before the cluster gets feature levels of Kafka 4.4, as every new cluster does. */
export const formatForNewLevels = ({ version }: Format): Partial<Format> =>
  version === firstFormat ? { version: secondFormat, isUnsecured: true } : {}

/** The feature levels of Kafka 4.3. Level 30 of metadata.version is 4.3-IV0. */
const firstFormatMetadataLevelMax = 30
const firstFormatShareLevelMax = 1

/** Whether the releases that know only the first format support these feature levels. */
export const fitFirstFormat = (levels: ReadonlyMap<string, number>): boolean =>
  (levels.get(metadataFeature) ?? 0) <= firstFormatMetadataLevelMax && (levels.get(shareFeature) ?? 0) <= firstFormatShareLevelMax

/**
 * Whether the cluster in the brokers' files fits the first format. False if there are no feature levels yet, because a new cluster is
 * then about to be created. Does not modify anything. Throws NewerLevelError if a level is too new even for this release.
 */
export function brokersFitFirstFormat(dataDirectory: string): boolean {
  const env = nodeEnv({ logger: { write: () => undefined } })
  const levelsByBroker = listBrokerFolders(dataDirectory).map(folder => {
    const levels = storedLevels(folder, env)
    refuseNewerLevels(levels, folder)
    return levels
  })
  return levelsByBroker.some(levels => levels.has(metadataFeature)) && levelsByBroker.every(fitFirstFormat)
}

function listBrokerFolders(dataDirectory: string): string[] {
  try {
    return readdirSync(dataDirectory).flatMap(name => (/^broker-\d+$/.test(name) ? join(dataDirectory, name) : []))
  } catch {
    // A missing directory is created later, and one that cannot be read is reported then.
    return []
  }
}
