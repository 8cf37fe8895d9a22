/** A chart's templates, with those of its subcharts, by their paths, such as "app/templates/service.yaml". */
export type ChartTemplates = ReadonlyMap<string, string>;

/** Returns the APIs for which a chart asks `.Capabilities`, such as "monitoring.coreos.com/v1". */
export function listAskedApis(templates: ChartTemplates): readonly string[] {
  const lines = [...templates.values()].flatMap((text) => text.split('\n').filter((line) => /apiversions/i.test(line)));
  return [...new Set(lines.flatMap((line) => line.match(/(?<=")[a-z][\w./-]*(?=")/g) ?? []))];
}

/** Matches `lookup`, and a question for an API whose name the template computes. */
const READS_CLUSTER = /[({|=-]\s*(?:(?:if|with|range)\s+)?lookup\s|APIVersions\.Has\s+[^"\s]/;

/**
 * True if a chart may render in a cluster although it has failed without one: the template that helm's `error` names has read the cluster
 * before, itself or in a template that it includes, or the chart fails in another way `withoutApis`.
 */
export function failsByCluster(templates: ChartTemplates, error: string, withoutApis = error): boolean {
  const [, chart, file, line] = /([\w./-]+)(\/templates\/[^\s:)]+)(?::(\d+))?/.exec(error) ?? [];
  if (file === undefined || error.startsWith('parse error')) return false;
  if (error !== withoutApis) return true;
  // The error names a subchart by its alias, which is not in its path.
  const paths = templates.has(`${chart}${file}`) ? [`${chart}${file}`] : [...templates.keys()].filter((path) => path.endsWith(file));
  const reached = new Set(
    paths.map((path) =>
      (templates.get(path) ?? '')
        .split('\n')
        .slice(0, Number(line ?? Infinity))
        .join('\n'),
    ),
  );
  const definitions = [...templates.values()].flatMap((text) => text.split(/\{\{-?\s*define\s+/).slice(1));
  for (const text of reached) {
    if (READS_CLUSTER.test(text)) return true;
    for (const [, name = ''] of text.matchAll(/\b(?:include|template)\s+("[^"]+")/g)) {
      for (const definition of definitions.filter((each) => each.startsWith(name))) reached.add(definition);
    }
  }
  return false;
}
