const shardCount = 512

type Key = string | number

/**
 * An immutable map that is cheap to change. Entries are in small shards, and a new version copies only the shards that change.
 * The order of iteration has no meaning. With 10,000 entries, one change copies about 20 entries and the list of 512 shards.
 */
export class ShardedMap<K extends Key, V> implements ReadonlyMap<K, V> {
  readonly size: number
  private readonly shards: readonly (ReadonlyMap<K, V> | undefined)[]

  /** Call it without arguments to create an empty map. Only `ShardedMapEdit` passes shards. */
  constructor(shards: readonly (ReadonlyMap<K, V> | undefined)[] = [], size = 0) {
    this.shards = shards
    this.size = size
  }

  get(key: K): V | undefined {
    return this.shards[findShardIndex(key)]?.get(key)
  }

  has(key: K): boolean {
    return this.shards[findShardIndex(key)]?.has(key) ?? false
  }

  *entries(): MapIterator<[K, V]> {
    for (const shard of this.shards) if (shard !== undefined) yield* shard.entries()
  }

  *keys(): MapIterator<K> {
    for (const shard of this.shards) if (shard !== undefined) yield* shard.keys()
  }

  *values(): MapIterator<V> {
    for (const shard of this.shards) if (shard !== undefined) yield* shard.values()
  }

  [Symbol.iterator](): MapIterator<[K, V]> {
    return this.entries()
  }

  forEach(callback: (value: V, key: K, map: ReadonlyMap<K, V>) => void): void {
    for (const shard of this.shards) shard?.forEach((value, key) => callback(value, key, this))
  }

  edit(): ShardedMapEdit<K, V> {
    return new ShardedMapEdit(this.shards, this.size)
  }
}

/** Collects changes for the next version; the original map stays as it is. `finish` returns the new version. */
export class ShardedMapEdit<K extends Key, V> {
  private readonly shards: (ReadonlyMap<K, V> | undefined)[]
  /** The shards that this edit has copied, by index. Only these may be modified; the others are shared with the original map. */
  private readonly own = new Map<number, Map<K, V>>()
  private size: number

  constructor(shards: readonly (ReadonlyMap<K, V> | undefined)[], size: number) {
    this.shards = shards.length === 0 ? Array.from<undefined>({ length: shardCount }) : [...shards]
    this.size = size
  }

  get(key: K): V | undefined {
    return this.shards[findShardIndex(key)]?.get(key)
  }

  set(key: K, value: V): void {
    const shard = this.ownShard(findShardIndex(key))
    const sizeBefore = shard.size
    shard.set(key, value)
    this.size += shard.size - sizeBefore
  }

  delete(key: K): boolean {
    const index = findShardIndex(key)
    if (this.shards[index]?.has(key) !== true) return false
    this.ownShard(index).delete(key)
    this.size -= 1
    return true
  }

  finish(): ShardedMap<K, V> {
    return new ShardedMap(this.shards, this.size)
  }

  /** Returns a modifiable copy of the shard, creating it on first use. */
  private ownShard(index: number): Map<K, V> {
    let shard = this.own.get(index)
    if (shard === undefined) {
      shard = new Map(this.shards[index])
      this.own.set(index, shard)
      this.shards[index] = shard
    }
    return shard
  }
}

function findShardIndex(key: Key): number {
  if (typeof key === 'number') return (key >>> 0) % shardCount
  let hash = 0
  for (let i = 0; i < key.length; i++) hash = (hash * 31 + key.charCodeAt(i)) | 0
  return (hash ^ (hash >>> 15)) & (shardCount - 1)
}
