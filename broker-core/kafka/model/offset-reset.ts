const duration = /^by_duration:P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?$/i

/** KIP-1106: how far back an offset reset such as `by_duration:P1DT12H` goes. Undefined for any other text. */
export function durationOfResetMs(reset: string): number | undefined {
  const parts = /^by_duration:.*\d/.test(reset) ? duration.exec(reset) : null
  if (parts === null) return undefined
  const [, days = 0, hours = 0, minutes = 0, seconds = 0] = parts
  return (((Number(days) * 24 + Number(hours)) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000
}
