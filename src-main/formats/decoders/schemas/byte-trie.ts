// A trie whose keys are sequences of bytes. Nodes are numbers, and callers walk from `rootNode` one byte at a time, so that a lookup
// allocates nothing.

/** The result of following an edge that doesn't exist. All its edges lead back to itself, so a lookup need not check after each step. */
export const noNode = 0
export const rootNode = 1
/** An empty trie has just the two nodes above. */
const initialNodeCount = 2

/** A node has one edge for each value of a byte, which takes 512 bytes of memory. */
const edgesPerNode = 256
const nodesMax = 16_384

export class ByteTrie<Value> {
  /** The child of a node for a byte is at `node * edgesPerNode + byte`. */
  #edges = new Uint16Array(initialNodeCount * edgesPerNode)
  /** Has one element for each node: the value whose key ends there, if any. */
  readonly #values = Array.from({ length: initialNodeCount }, (): Value | undefined => undefined)

  get isEmpty(): boolean {
    return this.#values.length === initialNodeCount
  }

  follow(node: number, byte: number): number {
    return this.#edges[node * edgesPerNode + byte] as number
  }

  get(node: number): Value | undefined {
    return this.#values[node]
  }

  /** Does nothing if the key already has a value, or if the trie might grow beyond its limit. */
  add(key: readonly number[], value: Value): void {
    if (this.#values.length + key.length > nodesMax) return
    let node = rootNode
    for (const byte of key) {
      const child = this.follow(node, byte)
      node = child === noNode ? this.#addChild(node, byte) : child
    }
    this.#values[node] ??= value
  }

  #addChild(parent: number, byte: number): number {
    const child = this.#values.length
    this.#values.push(undefined)
    const areEdgesFull = child * edgesPerNode === this.#edges.length
    if (areEdgesFull) {
      const largerEdges = new Uint16Array(this.#edges.length * 2)
      largerEdges.set(this.#edges)
      this.#edges = largerEdges
    }
    this.#edges[parent * edgesPerNode + byte] = child
    return child
  }
}
