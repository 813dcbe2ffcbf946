/**
 * Lets the controller notice at once that a broker's process has ended (kill -9, a crash), so that the broker's partitions get new
 * leaders before its session times out. The implementation is passed in, because the controller opens no connections itself.
 */
export interface BrokerWatch {
  /**
   * Starts watching a broker's endpoint, and returns a function that stops watching.
   *
   * `onRefused` is called when a connection to the endpoint is refused:
   * - If `wasReached` is true, an earlier connection succeeded, so the process has ended.
   * - If it is false, the address may just be wrong, as for a broker behind a forwarded port. The call is then repeated from time to time.
   */
  watch(endpoint: { readonly host: string; readonly port: number }, onRefused: (wasReached: boolean) => void): () => void
}
