import type { DamagedRecords } from '../../../src-main/contract/views/records.ts'
import { formatCount } from '../../../src-main/shared/text/numbers.ts'

/** For example `Offsets 3 to 5`. */
export const damagedOffsets = (offset: number, { lastOffset }: DamagedRecords): string =>
  lastOffset === offset ? `Offset ${formatCount(offset)}` : `Offsets ${formatCount(offset)} to ${formatCount(lastOffset)}`

/** For example `orders-0/00000000000000000000.log, byte 1,234`. Undefined if the files are on another machine. */
export const damagedPosition = ({ file }: DamagedRecords): string | undefined =>
  file === null ? undefined : `${file.segment}, byte ${formatCount(file.position)}`
