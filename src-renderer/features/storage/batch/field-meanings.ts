/** Explanations of the batch and record fields, for newcomers. */
export type FieldMeanings = Readonly<Record<string, string>>

// Basis: DISK-01, DISK-04, IDEM-03, TXN-05, REPL-10, PROD-07
export const headerMeanings: FieldMeanings = {
  baseOffset: 'the offset of the first record. The broker sets it',
  batchLength: 'how many bytes follow this field',
  partitionLeaderEpoch: 'the partition’s leader epoch when the batch was written',
  magic: 'the format version: 2 since Kafka 0.11',
  crc: 'the checksum of everything after this field',
  attributes: 'flags for compression, timestamp type and transactions',
  lastOffsetDelta: 'the offset of the last record, counted from baseOffset. Compaction keeps it when it removes records',
  baseTimestamp: 'the time of the first record. Records store the difference from it',
  maxTimestamp: 'the latest time of all records, or when the broker stored them',
  producerId: 'the producer, if it is idempotent or transactional',
  producerEpoch: 'increases when a transactional producer restarts, which fences its predecessor',
  baseSequence: 'the producer’s sequence number for the first record. Brokers use it to detect duplicate batches',
  recordsCount: 'how many records follow',
}

// Basis: DISK-01, INT-04, CLEAN-03, CLEAN-04
export const recordMeanings: FieldMeanings = {
  length: 'how many bytes follow this field',
  attributes: 'not used yet',
  timestampDelta: 'milliseconds since baseTimestamp of the batch',
  offsetDelta: 'the offset, counted from baseOffset of the batch',
  keyLength: 'key length in bytes. -1 means null',
  key: 'records with the same key go to the same partition, and compaction keeps the latest one',
  valueLength: 'value length in bytes. -1 means null, which deletes the key in a compacted topic',
  value: 'the record’s payload',
  headersCount: 'how many headers follow',
  headers: 'key-value pairs that applications attach to a record',
}
