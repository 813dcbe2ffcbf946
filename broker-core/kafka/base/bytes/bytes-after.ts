const nothing: readonly Uint8Array[] = []

/** What is left of the chunks after their first `count` bytes: the part that a system call did not write. */
export function bytesAfter(chunks: readonly Uint8Array[], count: number): readonly Uint8Array[] {
  let left = count
  for (let index = 0; index < chunks.length; index++) {
    const chunk = chunks[index] as Uint8Array
    if (left < chunk.length) return [chunk.subarray(left), ...chunks.slice(index + 1)]
    left -= chunk.length
  }
  return nothing
}
