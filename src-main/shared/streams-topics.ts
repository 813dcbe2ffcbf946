/** Matches the end of an internal topic's name, like `totals-changelog` in `shop-totals-changelog`, where `shop` is the application ID. */
export const streamsTopicSuffix = /.-(changelog|repartition|subscription-(registration|response)(-\d+)?-topic)$/i

/**
 * Returns the ID of the Streams application that an internal topic belongs to. The name alone proves nothing, so a group with that ID must
 * exist. `shop-v2-…` belongs to `shop-v2`, not `shop`.
 */
export function findStreamsApplication(topic: string, groups: ReadonlySet<string>): string | undefined {
  if (!streamsTopicSuffix.test(topic)) return undefined
  // Tries each prefix that ends before a hyphen, the longest first.
  for (let end = topic.lastIndexOf('-'); end > 0; end = topic.lastIndexOf('-', end - 1)) {
    const id = topic.slice(0, end)
    // The rest must still be a name with a suffix: `shop-changelog` is not an internal topic of `shop`.
    if (groups.has(id)) return streamsTopicSuffix.test(topic.slice(end + 1)) ? id : undefined
  }
  return undefined
}
