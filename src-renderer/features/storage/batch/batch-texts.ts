import { formatCount, plural } from '../../../../src-main/shared/text/numbers.ts'

/** UI text for a batch and its bytes. */
export const batchTexts = {
  bytes: {
    fields: 'Fields',
    pointAtOne: 'Hover over a field or its bytes to see what it means.',
    position: (at: number, length: number) => `${plural(length, 'byte')} starting at byte ${at}`,
    header: 'Batch header',
    record: 'Record',
    text: (length: number) => plural(length, 'byte'),
  },

  batch: {
    title: (position: number) => `Batch at byte ${formatCount(position)}`,
    crcRight: (crc: string) => `CRC-32C ${crc} is valid`,
    crcWrong: (stored: string, computed: string) => `Invalid CRC-32C: the header says ${stored}, but the bytes give ${computed}`,
    damaged:
      'These bytes are not a valid batch. At startup, a broker truncates the log here, or replicates it again from another broker.',
    records: 'Records',
    record: 'record',
    ratio: (codec: string, ratio: string) => `${codec} ${ratio}×`,
    notCompressed: 'not compressed',
    producer: (id: number, epoch: number) => `producer ${id}, epoch ${epoch}`,
    sequences: (first: number, last: number) => `sequence ${formatCount(first)} to ${formatCount(last)}`,
    noProducer: 'no producer ID',
    none: 'none',
    flags: {
      'log-append-time': 'log append time',
      transactional: 'transactional',
      control: 'control',
      'delete-horizon': 'delete horizon',
    },
    problem: (reason: string) => `The records cannot be read: ${reason}.`,
    noRecords: 'Compaction removed all records from this batch. It is kept to preserve its producer’s sequence numbers.',
    more: (from: number, to: number, count: number) =>
      `Records ${formatCount(from)} to ${formatCount(to)} of ${formatCount(count)}`,
    previous: 'Previous records',
    next: 'Next records',
    columns: {
      offset: 'Offset',
      time: 'Time',
      key: 'Key size',
      value: 'Value size',
      headers: 'Headers',
      size: 'Size',
      at: 'At byte',
    },
    bytesHint: 'Bytes',
    atHint: 'Position in the batch, after decompression if the batch is compressed',
    isNull: 'null',
    recordTitle: (offset: number) => `Record ${formatCount(offset)}`,
    cut: (shown: number, all: number) => `The first ${formatCount(shown)} of ${formatCount(all)} bytes`,
    openMessage: 'Show in Messages',
  },
} as const
