/** For example `orders-2`, as Kafka names the folders of partitions. */
export const partitionName = ({ topic, partition }: { readonly topic: string; readonly partition: number }): string =>
  `${topic}-${partition}`
