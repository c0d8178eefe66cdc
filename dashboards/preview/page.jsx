// Draws window.board, a dashboard with the results of its queries, with the components that Grafana consists of.
import { applyFieldOverrides, cacheFieldDisplayNames, createTheme, dateTime, EventBusSrv, FieldConfigOptionsRegistry, FieldType, getFieldDisplayName, getFieldDisplayValues,
  standardTransformers, standardTransformersRegistry, ThemeContext, transformDataFrame } from '@grafana/data';
import { BigValue, GlobalStyles, Icon, PanelChrome, PanelContextProvider, TimeSeries } from '@grafana/ui';
import { TableNG } from '@grafana/ui/unstable';
import { createRoot } from 'react-dom/client';
import '@fontsource/inter/400.css';
import '@fontsource/inter/500.css';

const { dashboard, events, from, to, step, variables } = window.board;
const theme = createTheme({ colors: { mode: 'dark' } });
const timeRange = { from: dateTime(from), to: dateTime(to), raw: { from: dateTime(from), to: dateTime(to) } };
standardTransformersRegistry.setInit(() => [standardTransformers.mergeTransformer, standardTransformers.organizeFieldsTransformer, standardTransformers.orderFieldsTransformer,
  standardTransformers.renameFieldsTransformer, standardTransformers.filterFieldsByNameTransformer, standardTransformers.sortByTransformer].map((t) => ({ id: t.id, name: t.name, transformation: async () => t })));

// The settings that a panel or an override may have.
const settings = (names, isCustom) => names.map((path) => ({ id: isCustom ? `custom.${path}` : path, path, name: path, isCustom, process: (v) => v, shouldApply: () => true }));
const fieldConfigRegistry = new FieldConfigOptionsRegistry(() => [
  ...settings(['unit', 'decimals', 'min', 'max', 'noValue', 'color', 'thresholds', 'mappings', 'links']),
  ...settings(['align', 'cellOptions', 'width', 'wrapText', 'inspect', 'drawStyle', 'lineWidth', 'fillOpacity', 'showPoints', 'pointSize', 'thresholdsStyle', 'axisSoftMax'], true),
]);

// frames converts results as Grafana's data source does.
function frames({ targets }) {
  return targets.flatMap(({ refId, format, legendFormat, instant, result }) => {
    if (format === 'table') {
      if (!result.length) return [];
      const labels = [...new Set(result.flatMap((s) => Object.keys(s.metric)))].sort();
      return [{ refId, length: result.length, fields: [
        { name: 'Time', type: FieldType.time, config: {}, values: result.map((s) => s.values[0][0] * 1000) },
        ...labels.map((label) => ({ name: label, type: FieldType.string, config: {}, values: result.map((s) => s.metric[label] ?? '') })),
        { name: targets.length > 1 ? `Value #${refId}` : 'Value', type: FieldType.number, config: {}, values: result.map((s) => parseFloat(s.values[0][1])) },
      ] }];
    }
    return result.map(({ metric, values }) => {
      const displayNameFromDS = legendFormat.replace(/{{(\w+)}}/g, (_, label) => metric[label] ?? '');
      const byTime = new Map(values.map(([t, v]) => [t * 1000, parseFloat(v)]));
      const times = instant ? [...byTime.keys()] : Array.from({ length: (to - from) / 1000 / step + 1 }, (_, i) => from + i * step * 1000);
      return { refId, length: times.length, fields: [
        { name: 'Time', type: FieldType.time, config: {}, values: times },
        { name: 'Value', type: FieldType.number, labels: metric, config: { displayNameFromDS }, values: times.map((t) => byTime.get(t) ?? null) },
      ] };
    });
  });
}

async function prepare(panel) {
  const data = await new Promise((done, failed) => transformDataFrame(panel.transformations ?? [], frames(panel)).subscribe({ next: done, error: failed }));
  const prepared = applyFieldOverrides({ data, fieldConfig: panel.fieldConfig, fieldConfigRegistry, replaceVariables: (s) => s, theme, timeZone: 'utc' });
  cacheFieldDisplayNames(prepared);
  return prepared;
}

// periods returns since when and until when a field had each of its values.
function periods(field, times) {
  const all = [];
  field.values.forEach((value, i) => {
    if (value === null) return;
    const { text, color } = field.display(value), end = Math.min(times[i] + step * 1000, to);
    if (all.at(-1)?.text === text && all.at(-1).to === times[i]) all.at(-1).to = end;
    else all.push({ text, color, from: times[i], to: end });
  });
  return all;
}

const panels = {
  stat({ panel: { fieldConfig, options }, data, width, height }) {
    const [{ display }] = getFieldDisplayValues({ fieldConfig, reduceOptions: options.reduceOptions, replaceVariables: (s) => s, theme, data, timeZone: 'utc' });
    return <BigValue value={display} width={width} height={height} theme={theme} colorMode={options.colorMode} graphMode="none" justifyMode="auto" textMode={options.textMode} text={options.text} />;
  },
  table: ({ panel: { fieldConfig, options }, data: [frame], width, height }) =>
    <TableNG data={frame} width={width} height={height} sortBy={options.sortBy} fieldConfig={fieldConfig} cellHeight="sm" enableVirtualization={false} />,
  timeseries({ panel, data, width, height }) {
    const drawEvents = (builder) => {
      builder.addHook('draw', ({ ctx, bbox, valToPos }) => {
        for (const { color, ...event } of events) {
          const [left, right] = [event.from, event.to].map((t) => Math.min(Math.max(valToPos(t, 'x', true), bbox.left), bbox.left + bbox.width));
          if (event.to < from || event.from > to) continue;
          ctx.fillStyle = theme.visualization.getColorByName(color);
          ctx.fillRect(left, bbox.top + bbox.height, Math.max(right - left, 3), 5);
          ctx.globalAlpha = event.from === event.to ? 0.7 : 0.1;
          ctx.fillRect(left, bbox.top, Math.max(right - left, 1), bbox.height);
          ctx.globalAlpha = 1;
        }
      });
    };
    return <TimeSeries frames={data} width={width} height={height} timeRange={timeRange} timeZone="utc" legend={panel.options.legend} options={{}}>{drawEvents}</TimeSeries>;
  },
  // Grafana does not publish its state timeline as a component.
  'state-timeline'({ panel: { options }, data, width, height }) {
    const lanes = data.map((frame) => ({ name: getFieldDisplayName(frame.fields[1], frame, data), times: frame.fields[0].values, field: frame.fields[1] }));
    const names = 16 + 7 * Math.max(...lanes.map((l) => l.name.length)), lane = (height - 24) / lanes.length, x = (t) => names + ((t - from) / (to - from)) * (width - names);
    const text = { fill: theme.colors.text.primary, fontSize: 12, fontFamily: theme.typography.fontFamily };
    return <svg width={width} height={height}>
      {lanes.map(({ name, times, field }, i) => <g key={name}>
        <text x={names - 8} y={(i + 0.5) * lane + 4} textAnchor="end" {...text}>{name}</text>
        {periods(field, times).map(({ text: state, color, from, to }) => <g key={from}>
          <rect x={x(from)} y={(i + 0.1) * lane} width={x(to) - x(from)} height={0.8 * lane} fill={color} />
          {options.showValue !== 'never' && x(to) - x(from) > 7 * state.length && <text x={x(from) + 6} y={(i + 0.5) * lane + 4} {...text} fill="#111">{state}</text>}
        </g>)}
      </g>)}
      {[0.1, 0.3, 0.5, 0.7, 0.9].map((share) => <text key={share} x={x(from + share * (to - from))} y={height - 4} textAnchor="middle" {...text}>{new Date(from + share * (to - from)).toISOString().slice(11, 16)}</text>)}
    </svg>;
  },
};

function Content({ panel, data, width, height }) {
  const Panel = panels[panel.type];
  // preview.mjs looks for this attribute.
  return data.length > 0 && <div data-drawn={panel.id} style={{ width, height }}><Panel panel={panel} data={data} width={width} height={height} /></div>;
}

const column = (window.innerWidth - 24) / 24;
const context = { eventsScope: 'preview', eventBus: new EventBusSrv(), sync: () => 0, app: 'dashboard' };
const data = new Map(await Promise.all(dashboard.panels.filter((p) => p.targets).map(async (p) => [p, await prepare(p)])));
const border = `1px solid ${theme.colors.border.medium}`;

createRoot(document.getElementById('root')).render(<ThemeContext.Provider value={theme}><GlobalStyles /><PanelContextProvider value={context}>
  <div style={{ display: 'flex', gap: 12, alignItems: 'center', height: 48, padding: '0 16px' }}>
    <h4 style={{ margin: '0 12px 0 0' }}>{dashboard.title}</h4>
    {variables.map(([name, value]) => <span key={name} style={{ border, padding: '4px 8px' }}><span style={{ color: theme.colors.text.secondary }}>{name}</span> {value}</span>)}
  </div>
  {dashboard.panels.map((panel) => {
    const { x, y, w, h } = panel.gridPos, size = { width: w * column - 8, height: h * 38 - 8 };
    return <div key={panel.id} style={{ position: 'absolute', left: 16 + x * column, top: 56 + y * 38, ...size }}>
      {panel.type === 'row' ? <h5 style={{ margin: 4 }}><Icon name="angle-right" /> {panel.title}</h5>
        : <PanelChrome title={panel.title} description={panel.description} {...size}>{(width, height) => <Content panel={panel} data={data.get(panel)} width={width} height={height} />}</PanelChrome>}
    </div>;
  })}
</PanelContextProvider></ThemeContext.Provider>);
