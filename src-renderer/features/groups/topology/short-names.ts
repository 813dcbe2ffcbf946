/** Streams numbers what the application has not named, as in `KSTREAM-AGGREGATE-STATE-STORE-0000000003`. */
const generatedName = /^K(?:STREAM|TABLE)-([A-Z-]+?)(?:-STATE-STORE)?-0*(\d+)(?:-store|-topic)?$/

/** Keeps the operation and the number of a generated name, or the topic of a table. */
export function shortenStoreName(name: string): string {
  const [, operation, number] = generatedName.exec(name) ?? []
  if (operation === undefined) return name.replace(/-STATE-STORE-\d{10}$/, ' table').replace(/(-subscription)-store$/, '$1')
  const words = operation.toLowerCase().replaceAll('-', ' ')
  return `${words.replace(/^fk join (subscription )?/, 'FK ')} ${number}`
}

/** Leaves out what all repartition topics of an application have in common. */
export const shortenRepartitionTopic = (group: string, topic: string): string =>
  shortenStoreName(
    topic
      .slice(topic.startsWith(`${group}-`) ? group.length + 1 : 0)
      .replace(/-repartition$|-subscription(-registration|-response)-topic$/, '$1'),
  )
