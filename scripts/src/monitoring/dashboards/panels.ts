/** The building blocks that both Grafana dashboards share. */
import {
  BigValueColorMode,
  BigValueGraphMode,
  BigValueTextMode,
  LegendDisplayMode,
  LegendPlacement,
  ReduceDataOptionsBuilder,
  TooltipDisplayMode,
  VizLegendOptionsBuilder,
  VizTooltipOptionsBuilder,
} from '@grafana/grafana-foundation-sdk/common';
import {
  DashboardBuilder,
  DashboardCursorSync,
  DatasourceVariableBuilder,
  QueryVariableBuilder,
  RowBuilder,
  ThresholdsConfigBuilder,
  ThresholdsMode,
  VariableRefresh,
  VariableSort,
} from '@grafana/grafana-foundation-sdk/dashboard';
import { DataqueryBuilder } from '@grafana/grafana-foundation-sdk/prometheus';
import { PanelBuilder as StatBuilder } from '@grafana/grafana-foundation-sdk/stat';
import { PanelBuilder as TimeSeriesBuilder } from '@grafana/grafana-foundation-sdk/timeseries';

export const DATASOURCE = { type: 'prometheus', uid: `\${datasource}` };

export type Panel = Parameters<DashboardBuilder['withPanel']>[0];
/** The panels of each row, by its title. */
export type Rows = Readonly<Record<string, readonly Panel[]>>;

export function dashboard(
  about: { readonly uid: string; readonly title: string },
  variables: readonly QueryVariableBuilder[],
  rows: Rows,
): object {
  const builder = new DashboardBuilder(about.title)
    .uid(about.uid)
    .tags(['radondb', 'mysql'])
    .time({ from: 'now-3h', to: 'now' })
    .refresh('30s')
    .tooltip(DashboardCursorSync.Crosshair)
    .withVariable(
      new DatasourceVariableBuilder('datasource').label('Data source').type('prometheus'),
    );
  for (const variable of variables) builder.withVariable(variable);
  for (const [title, panels] of Object.entries(rows)) {
    builder.withRow(new RowBuilder(title));
    for (const panel of panels) builder.withPanel(panel);
  }
  const built = builder.build();
  // Grafana's links to a single panel need an id.
  return { ...built, panels: built.panels?.map((panel, index) => ({ ...panel, id: index + 1 })) };
}

/** A variable that offers the values of a label among the series of `selector`. */
export function labelVariable(label: string, selector: string): QueryVariableBuilder {
  return new QueryVariableBuilder(label)
    .datasource(DATASOURCE)
    .query(`label_values(${selector}, ${label})`)
    .refresh(VariableRefresh.OnTimeRangeChanged)
    .sort(VariableSort.AlphabeticalAsc);
}

export function query(expr: string, index: number): DataqueryBuilder {
  return new DataqueryBuilder()
    .datasource(DATASOURCE)
    .refId(String.fromCodePoint(65 + index))
    .expr(expr);
}

/** @param lines the query of each legend, such as `{{pod}}` */
export function chart(
  title: string,
  unit: string,
  lines: Readonly<Record<string, string>>,
): TimeSeriesBuilder {
  const legend = new VizLegendOptionsBuilder()
    .showLegend(true)
    .displayMode(LegendDisplayMode.List)
    .placement(LegendPlacement.Bottom);
  const targets = Object.entries(lines).map(([name, expr], index) =>
    query(expr, index).range().legendFormat(name),
  );
  return new TimeSeriesBuilder()
    .title(title)
    .datasource(DATASOURCE)
    .span(8)
    .height(8)
    .unit(unit)
    .min(0)
    .fillOpacity(10)
    .legend(legend)
    .tooltip(new VizTooltipOptionsBuilder().mode(TooltipDisplayMode.Multi))
    .targets(targets);
}

/** The current value. It turns red from `redFrom`; with `name` that label is shown instead. */
export function stat(
  title: string,
  unit: string,
  expr: string,
  { redFrom, name }: { readonly redFrom?: number; readonly name?: string } = {},
): StatBuilder {
  const red = redFrom === undefined ? [] : [{ value: redFrom, color: 'red' }];
  const steps = [{ value: null, color: 'green' }, ...red];
  return new StatBuilder()
    .title(title)
    .datasource(DATASOURCE)
    .span(4)
    .height(4)
    .unit(unit)
    .noValue('none')
    .graphMode(BigValueGraphMode.None)
    .colorMode(redFrom === undefined ? BigValueColorMode.None : BigValueColorMode.Value)
    .textMode(name === undefined ? BigValueTextMode.Value : BigValueTextMode.Name)
    .reduceOptions(new ReduceDataOptionsBuilder().calcs(['lastNotNull']))
    .thresholds(new ThresholdsConfigBuilder().mode(ThresholdsMode.Absolute).steps(steps))
    .withTarget(
      query(expr, 0)
        .instant()
        .legendFormat(name ?? title),
    );
}

export function firingAlerts(labels: string): StatBuilder {
  const alerts = `ALERTS{alertname=~"RadonDB.+", alertstate="firing", ${labels}}`;
  return stat('Firing alerts', 'none', `count(${alerts}) or vector(0)`, { redFrom: 1 });
}
