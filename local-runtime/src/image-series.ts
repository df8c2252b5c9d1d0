/** The tag names the series, as in `mysql:9.7` or `registry/mysql:9.7.4`. */
export function seriesOfImage(image: string): string | undefined {
  return /:(\d+\.\d+)[^:/]*$/.exec(image)?.[1];
}
