/** Kafka Streams generates a name for an unnamed store or operator, such as `KSTREAM-AGGREGATE-STATE-STORE-0000000003`. */
const generatedName = /^K(?:STREAM|TABLE)-(?<operation>[A-Z-]+?)(?:-STATE-STORE)?-0*(?<number>\d+)(?:-store|-topic)?$/

/**
 * Shortens the name of a store. `KSTREAM-AGGREGATE-STATE-STORE-0000000003` becomes `aggregate 3`, and
 * `customers-STATE-STORE-0000000000` becomes `customers table`. `FK` stands for a foreign-key join.
 */
export function shortenStoreName(name: string): string {
  const { operation, number } = generatedName.exec(name)?.groups ?? {}
  if (operation === undefined)
    return name.replace(/-STATE-STORE-\d{10}$/, ' table').replace(/-subscription-store$/, '-subscription')
  const words = operation.toLowerCase().replaceAll('-', ' ')
  return `${words.replace(/^fk join (subscription )?/, 'FK ')} ${number}`
}

/**
 * Leaves out what all repartition topics of an application have in common: `shop-by-city-repartition` becomes `by-city`. The topics of
 * a foreign-key join keep their role: `shop-orders-subscription-response-topic` becomes `orders-response`.
 */
export function shortenRepartitionTopic(group: string, topic: string): string {
  const prefix = `${group}-`
  const withoutPrefix = topic.startsWith(prefix) ? topic.slice(prefix.length) : topic
  const withoutSuffix = withoutPrefix
    .replace(/-subscription(?<role>-registration|-response)-topic$/, '$<role>')
    .replace(/-repartition$/, '')
  return shortenStoreName(withoutSuffix)
}
