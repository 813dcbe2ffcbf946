import { zeroUuid } from '../../../../broker-core/kafka/base/bytes/uuid.ts'

/** The default values of optional fields, by field name. Kafka's tools leave a field out of the JSON if it has such a value. */
const omittedValues: Readonly<Record<string, readonly unknown[]>> = {
  topicId: [zeroUuid],
  voterDirectoryId: [zeroUuid],
  expireTimestamp: [-1],
  previousProducerId: [-1],
  nextProducerId: [-1],
  nextProducerEpoch: [-1],
  clientTransactionVersion: [0],
  fenced: [0],
  inControlledShutdown: [0],
  leaderRecoveryState: [0, -1],
  cordonedLogDirs: [null],
  eligibleLeaderReplicas: [null],
  lastKnownElr: [null],
  replicas: [null],
  removingReplicas: [null],
  addingReplicas: [null],
  directories: [null],
}

function isOmitted(name: string, value: unknown): boolean {
  const hasDefaultValue = Object.hasOwn(omittedValues, name) && omittedValues[name]?.includes(value) === true
  const isEmptyLogDirs = name === 'logDirs' && Array.isArray(value) && value.length === 0
  return hasDefaultValue || isEmptyLogDirs
}

/** Formats a decoded record of an internal log, such as the metadata log, as JSON like Kafka's tools do, with bytes in base64. */
export const recordJson = (body: unknown): string =>
  JSON.stringify(body, function (this: Readonly<Record<string, unknown>>, name) {
    // The replacer's second argument is the result of `toJSON`, which turns a Buffer into an array of numbers.
    const value = this[name]
    if (isOmitted(name, value)) return undefined
    if (value instanceof Uint8Array) return Buffer.from(value).toString('base64')
    if (value instanceof Map) return Object.fromEntries(value)
    return typeof value === 'bigint' ? value.toString() : value
  })
