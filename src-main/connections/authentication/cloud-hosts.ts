/** The domains of Event Hubs in each Azure cloud, with the host of that cloud's identity provider. */
const authorities: ReadonlyMap<string, string> = new Map([
  ['servicebus.windows.net', 'login.microsoftonline.com'],
  ['servicebus.usgovcloudapi.net', 'login.microsoftonline.us'],
  ['servicebus.chinacloudapi.cn', 'login.chinacloudapi.cn'],
])

/**
 * Returns the host of Microsoft Entra for an Event Hubs host such as `shop.servicebus.windows.net`, and undefined for any other host.
 * An accepted host contains only letters, digits, dots and dashes, so callers can safely put it in a command line.
 */
export function findEntraHost(host: string): string | undefined {
  const domain = /^[a-z0-9][a-z0-9-]*\.([a-z.]+)$/.exec(host.toLowerCase())?.[1]
  return domain === undefined ? undefined : authorities.get(domain)
}

/**
 * Matches the hosts of Google's managed Kafka, such as `bootstrap.shop.europe-west1.managedkafka.my-project.cloud.goog`. The domain
 * alone is not enough, because other names under cloud.goog belong to Google's customers.
 */
export const isGoogleKafkaHost = (host: string): boolean =>
  /^(?:[a-z0-9][a-z0-9-]*\.)+managedkafka\.[a-z0-9-]+\.cloud\.goog$/i.test(host)
