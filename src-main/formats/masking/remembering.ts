/** Keeps the results for short texts. When it is full, it begins anew. */
export function remembering<T>(
  make: (text: string) => T,
  { entriesMax, charsMax }: { readonly entriesMax: number; readonly charsMax: number },
): (text: string) => T {
  const known = new Map<string, T>()
  return text => {
    if (text.length > charsMax) return make(text)
    const found = known.get(text)
    if (found !== undefined || known.has(text)) return found as T
    if (known.size >= entriesMax) known.clear()
    // V8 keeps a part of a string as a view of the whole, which would keep whole records in memory.
    const own = `${text} `.slice(0, -1)
    const made = make(own)
    known.set(own, made)
    return made
  }
}
