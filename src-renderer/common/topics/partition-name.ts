import { formatCount } from '../../../src-main/shared/text/numbers.ts'
import type { PartitionPosition } from '../../../src-main/contract/views/findings.ts'

/** For example `orders-2`, as Kafka names the folders of partitions. */
export const partitionName = ({ topic, partition }: { readonly topic: string; readonly partition: number }): string =>
  `${topic}-${partition}`

/** For example `orders-2 @ 1,204`. */
export const positionName = (position: PartitionPosition): string =>
  `${partitionName(position)} @ ${formatCount(position.offset)}`
