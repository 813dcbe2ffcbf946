export interface ProxyView {
  readonly connection: string
  /** The value of `bootstrap.servers` for its clients. */
  readonly bootstrap: string
}
