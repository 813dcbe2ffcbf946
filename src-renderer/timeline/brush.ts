/** Draws with the colours and the font of the page. */
export interface TimelineBrush {
  readonly context: CanvasRenderingContext2D
  /** The value of a colour token such as `--text`. */
  readonly colour: (token: string) => string
}

/** Make a new one for each picture, because colours change with the theme. */
export function brushOf(context: CanvasRenderingContext2D): TimelineBrush {
  const style = getComputedStyle(context.canvas)
  const known = new Map<string, string>()
  context.font = fontOf(style)
  context.textBaseline = 'middle'
  const colour = (token: string) => {
    const value = known.get(token) ?? style.getPropertyValue(token)
    known.set(token, value)
    return value
  }
  return { context, colour }
}

const fontOf = (style: CSSStyleDeclaration): string => `12px ${style.fontFamily}`

const widthsMax = 5_000

/** Measures texts with the font of a canvas, and remembers their widths. */
export function textMeter(): (context: CanvasRenderingContext2D, text: string) => number {
  const widths = new Map<string, number>()
  // Until its font is loaded, a text has the width of another font.
  void document.fonts.ready.then(() => widths.clear())
  return (context, text) => {
    const known = widths.get(text)
    if (known !== undefined) return known
    const width = Math.ceil(context.measureText(text).width)
    if (widths.size >= widthsMax) widths.clear()
    widths.set(text, width)
    return width
  }
}

/** Shortens a text to a width, without measuring each letter. */
export function fittingText(text: string, textPx: number, widthPx: number): string {
  if (textPx <= widthPx) return text
  return `${text.slice(0, Math.max(1, Math.floor((text.length * widthPx) / textPx) - 1)).trimEnd()}…`
}
