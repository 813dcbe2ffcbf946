import { hasDirectory } from '../controller/broker-directories.ts'
import type { BrokerRegistration, MetadataImage, PartitionImage } from '../controller/image.ts'

/** A broker is alive if it is registered and not fenced (REPL-20). */
export function isAlive(image: MetadataImage, brokerId: number): boolean {
  return image.brokers.get(brokerId)?.fenced === false
}

export function* liveBrokers(image: MetadataImage): Iterable<BrokerRegistration> {
  for (const broker of image.brokers.values()) if (!broker.fenced) yield broker
}

/** Returns the replicas whose broker is not alive, or whose log directory is offline (META-03, KIP-858). */
export const offlineReplicas = (image: MetadataImage, partition: PartitionImage): number[] =>
  partition.replicas.filter((brokerId, index) => {
    const broker = image.brokers.get(brokerId)
    return broker?.fenced !== false || !hasDirectory(broker, partition.directories[index])
  })

/**
 * Picks a live broker at random, or returns -1 if there is none. Metadata names it as the controller, so that clients send their admin
 * requests to it (META-02). `randomFraction` is at least 0 and less than 1.
 */
export function anyLiveBroker(image: MetadataImage, randomFraction: number): number {
  const ids = [...liveBrokers(image)].map(broker => broker.brokerId)
  return ids[Math.floor(randomFraction * ids.length)] ?? -1
}
