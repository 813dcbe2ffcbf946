/** Loopback ports that are all free at this moment. */
export function freePorts(count: number): Promise<number[]>
/** The first of `count` consecutive free ports. No other test gets the first ten of them in the next minutes. */
export function freePortRun(count: number): Promise<number>
