// Keeps a sample value finite while it is being generated from a schema. A schema may be recursive, as a tree node with children is, or
// so deeply nested that a value with all of its optional fields would be huge.
import type { SampleValues } from './sample-values.ts'

/** Once a sample has this many containers (records, messages, objects or arrays), it gets only those that its schema requires. */
const optionalContainersMax = 500
/** Generation fails beyond this many containers, because a schema can require exponentially many. */
const containersMax = 20_000

export const infiniteRecursionReason = 'the schema has no finite value: it always contains itself'

/** Ends recursion, and bounds the size of one sample value while it is being generated from a schema. */
export class Nesting {
  /** The types on the path to the current value. */
  readonly #enclosingTypes: unknown[] = []
  /** How often a type may occur on that path. */
  readonly #repeatsMax: number
  #containerCount = 0

  constructor(values: SampleValues) {
    // A sample with a fixed shape, such as an example, never nests a type in itself. One with a random shape may do so once.
    const hasFixedShape = values.options.shapeRandom === undefined
    this.#repeatsMax = hasFixedShape ? 1 : 2
  }

  /** Counts a container, such as a record or an array. Returns false if it should be left out because the sample is large enough. */
  tryAddContainer(isOptional: boolean): boolean {
    if (isOptional && this.#containerCount >= optionalContainersMax) return false
    this.#containerCount += 1
    if (this.#containerCount > containersMax) throw new Error(`a value would have more than ${containersMax} nested parts`)
    return true
  }

  /**
   * Call this before generating a value, with the schema types that it is an instance of. Returns false if one of them already encloses
   * the value too often. After true, the caller must call `leave` with the same types.
   */
  tryEnter(types: readonly unknown[]): boolean {
    if (types.some(type => this.#enclosingTypes.filter(enclosing => enclosing === type).length >= this.#repeatsMax)) return false
    this.#enclosingTypes.push(...types)
    return true
  }

  leave(types: readonly unknown[]): void {
    this.#enclosingTypes.length -= types.length
  }
}
