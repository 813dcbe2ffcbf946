/** V8 stores a substring of 13 or more characters as a view, which keeps its parent in memory. A copy is also faster to compare. */
export const detachString = (text: string): string => (text.length < 13 ? text : (JSON.parse(JSON.stringify(text)) as string))
